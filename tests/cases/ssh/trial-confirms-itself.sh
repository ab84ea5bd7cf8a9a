# A harmless change is applied as a trial, with shared connections switched on.
# Right: ccm logs in anew, confirms, and the change stays. The copy of ccm for the boot hook is gone afterwards.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/timer.sh"
need sshd ssh busybox strip
need systemctl
target gate 2201; share_connections
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
applies --host gate --confirm-within 10m m.yaml
[ "$(logins gate)" -ge 2 ] || fail "the confirmation came over the old connection"
within 10 no_watcher || fail "the timer still runs"
[ "$(on gate cat /etc/gate.conf)" = new ] || fail "the change was undone"
ccm history --host gate | grep -q kept || fail "history: $(ccm history --host gate)"
[ -z "$(on gate find /var/lib/ccm -size +500k)" ] || fail "a copy of ccm stays on the disk"
