# The disk of a broken machine, in ./disk, for repairs with --root.
. "$LIB/slips.sh"

# disk: a small system with BusyBox.
disk() {
    need busybox
    busybox_system disk
    mkdir -p disk/{dev,proc,run,sys,tmp,root,sbin,boot}
    echo 'root:*:20000:0:99999:7:::' >disk/etc/shadow
}
# program PATH <<EOF: writes a shell script.
program() { { echo '#!/bin/sh'; cat; } | install -D /dev/stdin "$1"; }
# repairs ARGUMENT...: `ccm ensure` must succeed on the disk.
repairs() { ends 0 ccm ensure --root disk "$@"; }
# firmware: a tmpfs at $EFIVARS stands in for the variables of UEFI.
EFIVARS=/sys/firmware/efi/efivars
firmware() { quietly mount -t tmpfs none /sys && mkdir -p $EFIVARS /sys/kernel && quietly mount -t tmpfs none $EFIVARS; }
