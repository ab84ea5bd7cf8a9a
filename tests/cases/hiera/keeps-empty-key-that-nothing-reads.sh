# A machine's file has an empty key, which replaces a shared map. No resource of this machine reads that map.
# Right: the run succeeds.
echo 'data: {wifi: {ssid: lab}, port: 22}' >all.yaml; printf '%s\n' data: '  wifi:' >nas.yaml
manifest <<<'- file: [/srv/port: {content: "{{ Data.port }}"}]'; echo '  shared_data: [all.yaml, nas.yaml]' >>m.yaml
applies; has_text /srv/port 22
