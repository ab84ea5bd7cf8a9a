# A file matches the wildcard of an earlier subscriber, and requires that subscriber.
# Right: there is no further refresh.
mkdir /srv/conf
manifest <<'END'
- file: [/srv/conf/a: {content: a}]
- exec: [load: {provider: shell, command: cat /srv/conf/* >/srv/out, refreshonly: true, subscribe: ["file#/srv/conf/*"]}]
- file: [/srv/conf/b: {content: b, require: ["exec#load"]}]
END
applies; has_text /srv/out a
