# A database restarts for its files and for one line. Two other lines only reload it.
# Right: these two edits cause one reload, and no restart.
. "$LIB/counted.sh"
mkdir /srv/db; printf big >/srv/db/memory.conf; echo 'port 5432' >/srv/db/main.conf; touch /srv/db/access.conf
strict <<'END'
- file: [/srv/db/memory.conf: {content: big}]
- line:
    - /srv/db/main.conf: {line: port 5432}
    - logging: {path: /srv/db/main.conf, line: log all}
    - /srv/db/access.conf: {line: allow shop}
- exec:
    - defaults: {provider: shell, refreshonly: true}
    - echo restart >>/srv/calls: {subscribe: ["file#/srv/db/*", "line#/srv/db/main.conf"]}
    - echo reload >>/srv/calls: {subscribe: ["line#logging", "line#/srv/db/access.conf"]}
END
applies; stable
has_text /srv/calls reload
