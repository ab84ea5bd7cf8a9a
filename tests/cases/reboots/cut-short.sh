# ccm is killed before and during its reboot, the shutdown's TERM arrives, and the command fails.
# Right: no reboot and no refresh is lost, and a boot ends the wait.
. "$LIB/boots.sh"
program reboot 'kill -KILL $PPID'; program reload; program cut '[ -e /opt/was-cut ] || { touch /opt/was-cut; kill -KILL $PPID; }'
{ board one | sed '1a- exec: [/opt/cut: {}]'; echo "- exec: [/opt/reload: {refreshonly: true, subscribe: ['file#/srv/config']}]"; } | manifest
ends 137 ccm apply m.yaml; calls reboot 0
ends 137 ccm apply m.yaml; calls reboot 1; calls reload 0
boot; applies; calls reboot 1; calls reload 1
[ -z "$(ls /var/lib/ccm/pending)" ] || fail "a record is left"

program broken 'echo no bus >&2; exit 1'
board two /opt/broken | manifest; refuses 4 'no bus'
program reboot 'kill -TERM $PPID; sleep 9999'
board two | manifest; refuses 8 'apply again'; calls reboot 1; has_text /srv/later one
