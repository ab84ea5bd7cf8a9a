# The resolv.conf of a disk is a link into /run. On another disk the user has bound that of the rescue system over it.
# Right: commands can resolve names through the link, which stays. A new file never reaches the rescue system.
# Evidence: systemd-resolved.service(8); https://github.com/systemd/mkosi/issues/249
need busybox
rm -f /etc/resolv.conf && echo 'nameserver 127.0.0.2' >/etc/resolv.conf
busybox_system disk
mkdir disk/run
manifest <<<'- exec: [{cp /etc/resolv.conf /etc/seen: {}}]'
for target in {..,}/run/systemd/resolve/stub-resolv.conf; do
    ln -sf $target disk/etc/resolv.conf
    applies --root disk m.yaml
    grep -q 127.0.0.2 disk/etc/seen && rm disk/etc/seen || fail "no name servers through $target"
    [ "$(readlink disk/etc/resolv.conf)" = $target ] && [ -z "$(ls disk/run)" ] || fail "the disk was changed"
done

rm disk/etc/resolv.conf && echo 'nameserver 127.0.0.3' >disk/etc/resolv.conf
for twice in 1 2; do mount --bind /etc/resolv.conf disk/etc/resolv.conf; done
manifest <<<'- file: [{/etc/resolv.conf: {ensure: present, content: "nameserver 127.0.0.4\n"}}]'
# In a user namespace, if this machine allows one, the mount cannot be removed.
mkdir /run/whole && mount -t proc proc /run/whole
exits 4 unshare -r ccm apply --root disk m.yaml || fail "a covered file was written"
applies --root disk m.yaml
grep -q 127.0.0.2 /etc/resolv.conf || fail "the file of the rescue system was overwritten"
while umount disk/etc/resolv.conf 2>/dev/null; do :; done
grep -q 127.0.0.4 disk/etc/resolv.conf || fail "the file of the disk was not written"
