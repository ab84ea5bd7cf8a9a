# The user interrupts a run before it reaches the service, which has loaded the new file by itself.
# Right: exit 143. The service is reloaded with the old file, and one that did not run is not started.
cat >/etc/init.d/web <<'EOF'
#!/bin/sh
case $1 in
    start|restart|reload) echo $1 $(cat /srv/conf) >/run/${0##*/} ;;
    status) [ -e /run/${0##*/} ] || exit 3 ;;
esac
EOF
chmod +x /etc/init.d/web && cp /etc/init.d/{web,idle} && install /dev/null /etc/init.d/rcS
echo old >/srv/conf && /etc/init.d/web start
manifest child.yaml <<<'- file: [{/srv/conf: {ensure: present, content: "new\n"}}]'
manifest <<'EOF'
- apply: [{child.yaml: {}}]
- exec: [{slow: {provider: shell, command: "/etc/init.d/web reload; touch /case/begun; sleep 9999", undo: "true"}}]
- service:
    - web: {provider: sysv, on_change: reload, subscribe: ["apply#child.yaml"]}
    - idle: {provider: sysv, subscribe: ["apply#child.yaml"]}
EOF
ccm apply --undo-on-failure m.yaml >out.txt 2>&1 &
within 20 test -e begun || fail "the run did not start: $(head -1 out.txt)"
kill $! && wait $!
[ $? = 143 ] || fail "apply does not exit 143"
[ "$(cat /run/web)" = "reload old" ] && [ ! -e /run/idle ] || fail "services: $(cat /run/{web,idle})"
