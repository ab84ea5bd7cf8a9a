# A value of data is built from a key that does not exist, and a file prints that value.
# Right: the run stops, and the file keeps its working address.
. "$LIB/first-change.sh"
echo 'url=https://db.example.org/api' >/srv/app.conf
site 'data: {domain: example.org, url: "https://{{ Data.host }}/api"}' <<<'- file: [/srv/app.conf: {content: "url={{ Data.url }}\n"}]'
stops Data.host; has_text /srv/app.conf 'url=https://db.example.org/api'
