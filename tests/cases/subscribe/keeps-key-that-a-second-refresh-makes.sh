# A placeholder is written only while no key exists. A refresh makes the real key.
# Right: the real key stays.
mkdir /srv/p
manifest <<'E'
- file: [/srv/p/a: {content: a}]
- exec: [gen: {provider: shell, command: "[ ! -e /srv/p/b ] || echo real >/srv/key", refreshonly: true, subscribe: ["file#/srv/p/*"]}]
- file: [/srv/key: {content: placeholder, control: {unless: "fileExists('/srv/key')"}}]
- file: [/srv/p/b: {content: b}]
E
applies; applies; has_text /srv/key real
