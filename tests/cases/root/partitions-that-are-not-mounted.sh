# The fstab of a broken system has partitions that the user has not mounted.
# Right: ccm warns of those that belong to the system, since the boot would hide what it writes there. Data disks and shares need no warning.
. "$LIB/disk.sh"
disk
printf '%s\n' 'LABEL=data /data ext4 defaults 0 2' 'nas:/a /mnt/nas nfs defaults 0 0' >disk/etc/fstab
repairs file /etc/motd --content hello; unwarned; has_text disk/etc/motd hello
printf '%s\n' 'LABEL=os /root btrfs subvol=/@/root 0 0' 'LABEL=esp /efi vfat defaults 0 0' >>disk/etc/fstab
repairs file /etc/motd --content hello; warned '/root is in the fstab'; warned '/efi is in the fstab'
