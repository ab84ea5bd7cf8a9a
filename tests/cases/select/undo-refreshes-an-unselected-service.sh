# A selected run with a journal changes a file. A whole run then restarts its subscriber, and the user undoes the first run.
# Right: the service is restarted with the old file, although the undone run had left it out.
cat >/etc/init.d/demo <<'END'
#!/bin/sh
case $1 in status) exit 0 ;; restart) cat /srv/conf >>/srv/loaded ;; esac
END
cp /etc/init.d/demo /etc/init.d/rcS; chmod +x /etc/init.d/{demo,rcS}; echo old >/srv/conf
manifest daemon.yaml <<<'- service: [demo: {ensure: running, provider: sysv, subscribe: ["file#/srv/conf"]}]'
manifest <<'END'
- file: [/srv/conf: {ensure: present, content: "new\n"}]
- apply: [daemon.yaml: {}]
END
applies m.yaml --select 'file#/srv/conf' --undoable
[ ! -e /srv/loaded ] || fail "the unselected service was restarted"
applies
ends 0 ccm undo
has_text /srv/loaded $'new\nold'
