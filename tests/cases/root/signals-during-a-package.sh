# The user presses Ctrl-C while a package is installed on a disk without resolv.conf. Later a run is killed there.
# Right: the signal to the group counts once, so the package manager finishes. No resolv.conf stays on the disk.
# Evidence: docs/reference/package.md
# Tier: slow
need busybox
rm -f /etc/resolv.conf && echo 'nameserver 127.0.0.2' >/etc/resolv.conf
busybox_system disk
mkdir -p disk/lib/apk/db && : >disk/lib/apk/db/installed
install /dev/stdin disk/bin/apk <<'EOF'
#!/bin/sh
case " $* " in *" add "*)
    cp /etc/resolv.conf /etc/begun
    until [ -e /etc/go ]; do sleep 0.1; done
    echo >/etc/finished
esac
EOF
manifest <<'EOF'
- package: [{pump: {ensure: present}}]
- file: [{/etc/later: {ensure: present}}]
EOF
set -m
run() { grep -lsa '^ccm-root.apply' /proc/[0-9]*/cmdline | cut -d/ -f3; }
begin() {
    rm -f disk/etc/{begun,go,finished}
    ccm apply --root disk m.yaml >out.txt 2>&1 &
    within 20 grep -qs 127.0.0.2 disk/etc/begun || fail "apk has not begun with our name servers: $(cat out.txt)"
}
begin
kill -INT -- -$! && sleep 1 && touch disk/etc/go
wait $!
[ $? = 130 ] && [ -e disk/etc/finished ] || fail "one signal has ended the package manager: $(cat out.txt)"
begin
# A signal that is still pending would merge with the next one.
has_taken_int() { ! grep -q '^ShdPnd:.*[2367abef]$' /proc/{$!,"$(run)"}/status; }
kill -INT -- -$! && within 5 has_taken_int && kill -INT -- -$!
wait $!
[ $? = 130 ] && [ ! -e disk/etc/finished ] || fail "two signals have not ended it: $(cat out.txt)"
[ ! -e disk/etc/resolv.conf ] || fail "resolv.conf stays"
# A run that gets no processor sees the signal and its copy as one.
begin
run=$(run)
kill -STOP $run && kill -INT -- -$! && sleep 1 && kill -CONT $run && touch disk/etc/go || fail "no run was found"
wait $!
[ $? = 130 ] || fail "the signal was lost: $(cat out.txt)"
begin
kill -KILL -- -$!
within 20 test ! -e disk/etc/resolv.conf || fail "resolv.conf stays after KILL"
