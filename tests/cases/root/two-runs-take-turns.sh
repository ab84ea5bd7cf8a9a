# Two runs and a look at the facts use one disk at the same time. It has no /proc and no /run.
# Right: the second run waits, keeps its mounts when the first one ends, and removes the mount points.
# Evidence: mount_namespaces(7), on removing a mount point of another namespace
need busybox
busybox_system disk
before=$(ls disk)
manifest first.yaml <<<'- exec: [{first: {provider: shell, command: "echo first >>/etc/order; until [ -e /etc/go ]; do sleep 0.1; done; test -d /proc/self && echo end >>/etc/order"}}]'
echo hello >motd
manifest <<'EOF'
- exec: [{second: {provider: shell, command: "sleep 1; test -d /proc/self -a -c /dev/null && echo second >>/etc/order"}}]
- file: [{/etc/motd: {ensure: present, source: motd}}]
EOF
ccm apply --root disk first.yaml & first=$!
within 20 test -e disk/etc/order || fail "the first run has not begun"
ccm apply --root "$PWD/disk/" m.yaml >second.txt 2>&1 & second=$!
ccm apply --root disk --lock-timeout 1s m.yaml >out.txt 2>&1
[ $? = 1 ] && grep -q 'held by another ccm' out.txt || fail "a run did not wait: $(cat out.txt)"
ccm facts --root disk offline || fail "facts must not wait"
touch disk/etc/go
wait $first && wait $second || fail "a run has failed: $(grep -im1 error second.txt)"
[ "$(xargs <disk/etc/order)" = "first end second" ] || fail "the order is: $(cat disk/etc/order)"
[ "$(ls disk)" = "$before" ] || fail "left on the disk: $(ls disk)"
