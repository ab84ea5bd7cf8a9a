# The single calls of docs/rescue.md, for a Debian whose fstab names a lost disk, whose upgrade was interrupted, and whose root is locked.
# Right: each call does its job on the disk, and the warning of update-initramfs is shown.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/apt.sh"
. "$LIB/disk.sh"
need findmnt sudo openssl
used_machine; unplug
empty_apt; deb main app 1 'Depends: library'; deb main library 1; deb main tool 1; publish main; quietly apt-get update
quietly dpkg --unpack /srv/main/tool_1_all.deb
echo 'UUID=0-1 /mnt/usb ext4 defaults 0 2' >/etc/fstab; usermod -p '!$6$a$b' root
program /usr/sbin/update-initramfs <<<'echo "cryptsetup: WARNING: target '"'disk'"' not found in /etc/crypttab" >&2'
program /usr/sbin/grub-install <<<"touch $EFIVARS/Boot0001"
firmware

recipe rescue 'Repair a machine that does not boot'
watch_disk /srv/disk
grep '^ccm ' excerpt.txt | sed 's/passwd -6/& new/' >calls
# calls CODE TEXT: runs the call that has this text.
calls() { grep -F -- "$2" calls | tee -a tried >call || fail "the page lacks $2"; ends "$1" sh call; }

calls 4 findmnt; has /mnt/usb
calls 0 /mnt/usb; has_text /srv/disk/etc/fstab ''
calls 0 visudo; echo 'ann ALL' >>/srv/disk/etc/sudoers; calls 4 visudo; has 'syntax error'
calls 0 dpkg; chroot /srv/disk dpkg-query -Wf '${db:Status-Status}' tool | grep -qx installed || fail "tool is not configured"
quietly chroot /srv/disk dpkg --unpack /srv/main/app_1_all.deb
calls 0 apt-get; [ -z "$(chroot /srv/disk dpkg --audit)" ] && chroot /srv/disk dpkg -s app library >/dev/null || fail "the upgrade is not finished"
calls 0 update-initramfs; warned 'not found in /etc/crypttab'
calls 0 grub-install; holds test -e $EFIVARS/Boot0001
calls 0 openssl; unwarned; grep -q '^root:\$6\$' /srv/disk/etc/shadow || fail "root stays locked"
[ "$(sort -u tried | wc -l)" = "$(wc -l <calls)" ] || fail "a call of the page was not tried"
changed_only '* /srv/disk/@(etc/@(fstab|shadow|shadow-|sudoers)|var/@(lib|log|cache)/@(apt|dpkg)*)'
