# A late change refreshes a command, and with it a second one. Further down, unrelated commands stop and start a database.
# Right: each of those runs once.
mkdir app camera; touch /run/db.up
manifest app/manifest.yaml <<'END'
- file: [/etc/app.d/10-base: {content: "base\n", parents: true}]
- exec:
    - join: {command: sh -c "cat /etc/app.d/* >/etc/app.conf", refreshonly: true, subscribe: ["file#/etc/app.d/*"]}
    - reload: {command: /bin/true, refreshonly: true, subscribe: ["exec#join"]}
END
manifest camera/manifest.yaml <<<'- file: [/etc/app.d/20-camera: {content: "camera\n"}]'
manifest <<'END'; applies
- apply: [app: {}, camera: {}]
- exec:
    - stop: {command: sh -c "rm /run/db.up; echo stop >>/srv/log", unless: test ! -e /run/db.up}
    - start: {command: sh -c "touch /run/db.up; echo start >>/srv/log"}
    - count: {command: sh -c "echo count >>/srv/log", unless: test -e /etc/maintenance}
END
has_text <(xargs </srv/log) 'stop start count'
