# A trial with --host is kept, and the next login hangs, because the machine goes down.
# Right: ccm says that it waits for the reboot, and no longer that it tries to confirm.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
need systemctl
target pi 2201; installed; program reboot "$NEW_BOOT"; board one | manifest
install /dev/stdin via <<'END'
#!/bin/sh
case $* in *-[GV]*) ;; *) echo >>logins ;; esac
while [ "$(wc -l <logins)" = 3 ] && [ ! -e go ]; do sleep 0.1; done
exec ssh "$@"
END
: >logins; CCM_NOTICE_AFTER=1s ccm apply --host pi --ssh ./via --confirm-within 10m m.yaml >out.txt 2>&1 &
next_notice() { sed '1,/Run 1 is kept/d' out.txt | grep -m1 ': still ' >notice.txt; }
within 30 next_notice && grep -q 'waiting for the reboot' notice.txt || fail "wrong progress: $(tail -n 3 out.txt)"
touch go; wait $! || fail "$(cat out.txt)"
