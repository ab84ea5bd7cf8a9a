# Right: no warning and no second refresh for a bare "file#*", for a later file that has a subscriber of its own, or for one that requires the subscriber.
mkdir /srv/app
manifest <<'END'
- file: [/srv/app/main.conf: {ensure: present}]
- exec:
    - note: {command: "true", refreshonly: true, subscribe: ["file#*"]}
    - build: {command: "true", refreshonly: true, subscribe: ["file#/srv/app/*"]}
- file:
    - /srv/other: {ensure: present}
    - /srv/app/built: {ensure: present, require: ["exec#build"]}
    - /srv/app/worker.conf: {ensure: present}
- exec: [worker: {command: "true", refreshonly: true, subscribe: ["file#/srv/app/worker.conf"]}]
END
echo '  strict: true' >>m.yaml
applies; ! grep level=WARN out.txt || fail "a needless warning"
stable
