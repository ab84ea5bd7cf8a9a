# A shared file has `https_port` and `wan` for other machines. This one reads `http_port` and `lan`.
# Right: the run succeeds with its own values.
. "$LIB/first-change.sh"
echo 'data: {https_port: 8443, wan: eth1}' >all.yaml
site $'  shared_data: [all.yaml]\ndata: {http_port: 80}' <<<'- file: [/srv/out: {content: "{{ Data.http_port }} {{ Data.lan ?? `eth0` }}"}]'
applies; has_text /srv/out '80 eth0'
