# One call with --host meets a reboot that kills ccm, while the user edits the manifest. Later, a guard always wants a reboot.
# Right: ccm waits, and applies the same bytes. Each resource reboots once in a call.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
target pi 2201; installed
mkdir /opt/site; board one | manifest /opt/site/m.yaml
program reboot 'kill -KILL $PPID $(cut -d" " -f4 /proc/$PPID/stat)'
CCM_NOTICE_AFTER=1s ccm apply --host pi --detailed-exitcodes /opt/site/m.yaml >out.txt 2>&1 &
within 30 grep -q 'still waiting for the reboot' out.txt || fail "no progress: $(cat out.txt)"
board edited | manifest /opt/site/m.yaml; boot
exits 2 wait $! || fail "$(cat out.txt)"
quietly on pi grep one /srv/later; calls reboot 1

program reboot "$NEW_BOOT"; manifest <<<"$ALWAYS"
refuses 4 'after a reboot in this call, its `unless`' --host pi m.yaml; calls reboot 1
