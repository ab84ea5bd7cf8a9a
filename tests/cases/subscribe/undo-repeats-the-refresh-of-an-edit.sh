# A line edits a file that a reload follows by its path, and a later command fails.
# Right: the undo reloads the old file.
. "$LIB/first-change.sh"
echo old >/srv/conf
site <<'END'
- file: [/srv/conf: {ensure: present}]
- line: [/srv/conf: {line: new, pattern: old}]
- exec: [reload: {provider: shell, command: "cat /srv/conf >>/srv/calls", refreshonly: true, subscribe: ["file#/srv/conf"]}]
- exec: [/bin/false: {}]
END
ends 4 ccm apply --undo-on-failure m.yaml
has_text /srv/calls $'new\nold'
