# A subscriber stops or restarts a service, a file changes after it, and a later resource gives the service its state.
# Right: the service ends in that state, although the subscriber is refreshed again.
install /dev/null /etc/init.d/rcS; install /dev/stdin /etc/init.d/app <<'END'
#!/bin/sh
case $1 in start | restart) touch /run/app ;; stop) rm -f /run/app ;; status) [ -e /run/app ] || exit 3 ;; esac
END
follows="subscribe: ['file#/srv/app/*']"
# ends_with SUBSCRIBER SERVICE
ends_with() {
    rm -rf /srv/app /var/lib/ccm; mkdir /srv/app; touch /run/app
    printf -- '- %s\n' 'file: [/srv/app/version: {content: "2"}]' "$1" 'file: [/srv/app/db.conf: {content: x}]' "$2" | manifest; applies
}
stop="exec: [/etc/init.d/app stop: {refreshonly: true, $follows}]"
manifest role.yaml <<<'- service: [app: {provider: sysv, ensure: running}]'
for start in 'service: [app: {provider: sysv}]' 'apply: [role.yaml: {}]' "service: [app: {provider: sysv, subscribe: ['exec#/etc/init.d/app stop']}]"; do
    ends_with "$stop" "$start"; [ -e /run/app ] || fail "the service is down with $start"
done
ends_with "service: [app: {provider: sysv, ensure: running, $follows}]" 'service: [app: {provider: sysv, ensure: stopped}]'
[ ! -e /run/app ] || fail "the service runs"

# A refresh that leaves the service alone does not undo a later command.
ends_with "exec: [/bin/true: {refreshonly: true, $follows}]" $'service: [app: {provider: sysv, ensure: stopped}]\n- exec: [/etc/init.d/app start: {}]'
[ -e /run/app ] || fail "the service is stopped again"
