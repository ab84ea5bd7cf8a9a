# GRUB's package is installed again from a UEFI rescue system. Its script cannot write the boot entry, warns, and exits 0.
# Right: the user sees that warning. Only with --remount can a command write the entry, and the running machine's variables stay writable.
. "$LIB/disk.sh"
. "$LIB/apt.sh"
empty_apt; rm /etc/apt/sources.list
mkdir /run/{upper,work} disk; quietly mount -t overlay overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work disk
firmware
program grub-efi-amd64/DEBIAN/postinst <<END
touch $EFIVARS/Boot0001 || echo 'WARNING: Bootloader is not properly installed, system may not be bootable'
END
deb debs grub-efi-amd64 1; cp /srv/debs/*.deb grub.deb
repairs package grub-efi-amd64 --source grub.deb
[ -e disk/var/lib/dpkg/info/grub-efi-amd64.postinst ] || fail "not installed: $(tail -1 out.txt)"
warned 'may not be bootable'
ends 4 ccm ensure --root disk exec "touch $EFIVARS/Boot0001"
[ ! -e $EFIVARS/Boot0001 ] || fail "the firmware was changed without --remount"
repairs --remount $EFIVARS exec "touch $EFIVARS/Boot0001"
rm $EFIVARS/Boot0001 || fail "the entry is missing, or the variables were left read-only"
