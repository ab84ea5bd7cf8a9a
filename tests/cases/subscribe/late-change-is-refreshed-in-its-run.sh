# A site is applied once, as by cloud-init. A file comes after the subscriber of its folder.
# Right: the run ends with one more refresh, and leaves none for the next.
mkdir /srv/conf
manifest <<'END'
- file: [/srv/conf/a: {content: a}]
- exec: [load: {provider: shell, command: cat /srv/conf/* >/srv/out, refreshonly: true, subscribe: ["file#/srv/conf/*"]}]
- file: [/srv/conf/b: {content: b}]
END
applies; has_text /srv/out ab; stable
