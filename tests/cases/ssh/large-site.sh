# A site of 200 MB.
# Right: it arrives whole, and neither ccm needs much more memory than for a small one.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip
# With its log on another mount, sshd lets the root become read-only.
SETUP="mount --bind /opt/log /opt/log" target gate 2201; installed
mkdir site; head -c 200M /dev/urandom >site/large
manifest site/manifest.yaml <<<'- file: [/srv/large: {ensure: present, source: large}]'
ccm apply --host gate site >out.txt 2>&1 &
while [ -e /proc/$! ]; do grep -hs -A40 '^Name:.\(ccm\|exe\)' /proc/[0-9]*/status | awk '/^RssAnon/ { print $2 }'; sleep 0.1; done >memory.txt
wait $! || fail "apply exits $?: $(tail -1 out.txt)"
on gate cmp /srv/large - <site/large || fail "the file differs"
peak=$(sort -n memory.txt | tail -1); [ "$peak" -lt 8000 ] || fail "a ccm has needed $peak KiB"

on gate mount -o remount,size=50m /tmp; on gate mount -o remount,size=50m /run
on gate mount -t tmpfs -o size=50m none /var/tmp; quietly on gate mount -o remount,bind,ro /
one_line 1 'has room for the manifest' --host gate site
