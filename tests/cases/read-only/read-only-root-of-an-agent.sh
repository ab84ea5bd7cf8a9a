# An agent with `remount` polls a server on a board with a read-only root.
# Right: its cache is on the disk, polls remount nothing, and the root is read-only after each change and pause.
# Tier: slow
need busybox
mkdir -p /etc/choria/ccm
printf '%s\n' 'manifests: ["http://127.0.0.1:8080/m.yaml"]' 'remount: [/]' 'undo_on_failure: true' >/etc/choria/ccm/agent.yaml
mount -t tmpfs none /case && cd /case && mkdir www || exit
mount -o remount,bind,ro / || { echo "needs a root that can be remounted"; exit 77; }
site() { manifest www/m.yaml <<<"- file: [/etc/gate.conf: {ensure: present, content: $1}]"; }
holds() { [ "$(cat /etc/gate.conf 2>/dev/null)" = "$1" ] && [ ! -w /etc ]; }
site one
busybox httpd -f -p 127.0.0.1:8080 -h www & server=$!
ccm agent >agent.log 2>&1 & agent=$!
within 30 holds one || fail "first revision: $(cat agent.log)"
site second
ends 0 ccm agent run
holds second || fail "second revision: $(cat agent.log)"
rm /run/ccm-writable
ends 0 ccm agent run
[ ! -e /run/ccm-writable ] || fail "a run without news remounts"
ends 0 ccm agent pause repairs
holds second && [ -e /var/lib/ccm/source/paused ] || fail "the pause is not on the disk"
ends 0 ccm agent resume
kill $agent $server; wait

# After a boot, the server is gone.
rm -rf /run/ccm*
mount -o remount,bind,rw / && echo drift >/etc/gate.conf && mount -o remount,bind,ro /
ccm agent >agent.log 2>&1 &
within 30 holds second || fail "without the server: $(cat agent.log)"
