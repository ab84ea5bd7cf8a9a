# The disk has SELinux, and a /boot of its own that the user forgot to mount.
# Right: a warning names /boot. Only a run that changes something asks for new labels.
# Evidence: https://github.com/coreos/ignition/issues/591, selinux(8)
mkdir -p disk/{boot,etc/selinux}
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
printf 'LABEL=root / ext4 defaults 0 1\nLABEL=boot /boot ext4 defaults 0 2\n#LABEL=var /var ext4 defaults 0 2\n' >disk/etc/fstab
printf '# permissive or enforcing\nSELINUX=enforcing\n' >disk/etc/selinux/config
manifest <<<'- file: [{/etc/motd: {ensure: present, content: "hello\n"}}]'
applies --root disk --noop m.yaml
[ "$(grep -c 'not mounted' out.txt)" = 1 ] && grep -q '/boot is in the fstab' out.txt || fail "no warning for only /boot"
[ ! -e disk/.autorelabel ] || fail "a dry run asks for labels"
mount -t tmpfs none disk/boot
applies --root disk m.yaml
! grep -q 'not mounted' out.txt || fail "a warning although /boot is mounted"
grep -q autorelabel out.txt && rm disk/.autorelabel || fail "no labels are asked for"
stable --root disk m.yaml
[ ! -e disk/.autorelabel ] || fail "a run without changes asks for labels"
echo SELINUX=disabled >disk/etc/selinux/config && rm disk/etc/motd
applies --root disk m.yaml
[ ! -e disk/.autorelabel ] || fail "labels are asked for although SELinux is off"
