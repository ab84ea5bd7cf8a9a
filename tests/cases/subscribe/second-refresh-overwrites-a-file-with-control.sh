# A file with a control that reads only data follows a subscriber that overwrites it. Right: one run leaves the file as written.
mkdir /srv/p
manifest <<'E'
- file: [/srv/p/a: {content: a}]
- exec: [gen: {provider: shell, command: "rm -f /srv/conf; echo stock >/srv/conf", refreshonly: true, subscribe: ["file#/srv/p/*"]}]
- file: [/srv/conf: {content: mine, mode: "0600", control: {if: Data.wanted}}]
- file: [/srv/p/b: {content: b}]
E
echo 'data: {wanted: true}' >>m.yaml
applies; has_text /srv/conf mine; has_modes 600 /srv/conf
