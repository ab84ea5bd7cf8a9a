# The fstab of a broken system has partitions that the user has not mounted.
# Right: ccm warns of those that belong to the system, since the boot would hide what it writes there. Data disks and shares need no warning.
# On a real disk, a file for such a partition is refused.
. "$LIB/disk.sh"
disk
printf '%s\n' 'LABEL=data /data ext4 defaults 0 2' 'nas:/a /mnt/nas nfs defaults 0 0' >disk/etc/fstab
repairs file /etc/motd --content hello; unwarned; has_text disk/etc/motd hello
printf '%s\n' 'LABEL=os /root btrfs subvol=/@/root 0 0' 'LABEL=esp /efi vfat defaults 0 0' >>disk/etc/fstab
repairs file /etc/motd --content hello; warned '/root is in the fstab'; warned '/efi is in the fstab'

# A builder's folder is split into partitions later. On a disk, an empty mount point is a partition that the user has forgotten.
manifest <<<'- file: [/efi/config.txt: {content: new}, /etc/issue: {content: new}]'
mkdir -p disk/efi disk/proc card; quietly mount -t tmpfs /dev/sdz2 card; cp -a disk/. card
applies --root disk m.yaml; has_text disk/efi/config.txt new
for flag in --noop ''; do refuses 4 '/efi is not mounted' --root card m.yaml $flag; done
[ ! -e card/efi/config.txt ] || fail "the file is written"; has_text card/etc/issue new
quietly mount -t tmpfs /dev/sdz1 card/efi; applies --root card m.yaml; has_text card/efi/config.txt new
umount card/efi; echo '  allow_warnings: [unmounted-partition]' >>m.yaml; applies --root card m.yaml
