# The rescue system is itself a chroot into a plain folder, where the kernel has no private mounts.
# Right: the error names that cause, and its advice works.
# Tier: slow
need busybox
busybox_system /srv/rescue && busybox_system /srv/rescue/disk
program=$(command -v ccm)
install "$program" /srv/rescue/bin/ccm
"$LIB/copy-libraries.sh" "$program" /srv/rescue
mkdir /srv/rescue/proc && mount -t proc proc /srv/rescue/proc
ends 1 chroot /srv/rescue /bin/ccm history --root /disk
grep -q 'chroot whose folder is not a mount point' out.txt || fail "the error: $(cat out.txt)"
mount --rbind /srv/rescue /srv/rescue
ends 0 chroot /srv/rescue /bin/ccm ensure --root /disk file /etc/motd present --content hello
grep -q hello /srv/rescue/disk/etc/motd || fail "the file is not on the disk"
