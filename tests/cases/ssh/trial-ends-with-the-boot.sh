# The target loses its processes and its RAM during a trial, as in a power cut.
# Right: the hook runs the copy of ccm in the state directory, which undoes the trial and goes. The sender learns why.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl pgrep
target gate 2201
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
printf '#!/bin/sh\ncase "$*" in *"-S none"*) : >open; until [ -e go ]; do sleep 0.1; done; esac\nexec ssh "$@"\n' >via; chmod +x via
ccm apply --host gate --ssh ./via --confirm-within 10m m.yaml >out.txt 2>&1 &
within 60 test -e open || fail "no trial: $(tail -1 out.txt)"
kill -KILL "$(pgrep -f 'undo --watch')"; on gate rm -r /tmp/ccm-0 /run/ccm-trial
hook=$(sed -n 's/^ExecStart=//p' /etc/systemd/system/ccm-undo.service)
[ "$hook" = '/var/lib/ccm/ccm-for-boot undo --boot' ] || fail "the hook runs: $hook"
on gate $hook >boot.txt 2>&1 || fail "the hook exits $?: $(tail -1 boot.txt)"
[ ! -e /etc/gate.conf ] || fail "the trial is not undone"
within 30 test ! -e /var/lib/ccm/ccm-for-boot || fail "the copy stays"
touch go; exits 4 wait $! || fail "$(tail -1 out.txt)"
says 'run 1 was undone: it was not confirmed before a reboot'
