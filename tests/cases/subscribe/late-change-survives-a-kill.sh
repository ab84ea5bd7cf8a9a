# A file changes after the wildcard of a reload, and ccm is killed before the end of the run.
# Right: the next run reloads, once.
. "$LIB/first-change.sh"
mkdir /srv/app; touch /srv/app/main
site <<'END'
- file: [/srv/app/main: {ensure: present}]
- exec: [reload: {provider: shell, command: "echo reload >>/srv/calls", refreshonly: true, subscribe: ["file#/srv/app/*"]}]
- file: [/srv/app/late: {content: x}]
- exec: [kill: {provider: shell, command: "touch /srv/killed; kill -9 $PPID", creates: /srv/killed}]
END
ends 137 ccm apply m.yaml
applies; stable; has_text /srv/calls reload
