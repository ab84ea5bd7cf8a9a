# A command of a trial hangs, as one does whose network is gone. Other commands together take longer than the trial.
# Right: the hanging one is ended and the run is undone. The long run is not cut short.
# Tier: slow
. "$LIB/timer.sh"
need systemctl
echo old >/srv/conf
write() { manifest <<EOF
- file: [{/srv/conf: {ensure: present, content: "new\n"}}]
- exec: {each: $1, name: "step {{ Key }}", command: "sleep {{ Item }}", undo: "true"}
EOF
}
write '[9999]'
ccm apply --confirm-within 3s m.yaml >out.txt 2>&1
[ $? = 143 ] && grep -q old /srv/conf || fail "the run was not undone: $(tail -1 out.txt)"
ccm history | grep -q 'a resource took longer than 3s' || fail "history gives no reason: $(ccm history)"
! grep -qas '^sleep.9999' /proc/[0-9]*/cmdline || fail "the command still runs"
long_run() {
    write "[1$(printf ', 1%.0s' $(seq "$1"))]"
    applies --confirm-within "$1s" m.yaml
    ccm confirm && grep -q new /srv/conf || fail "the long run was cut short"
}
with_enough_time 3 long_run
