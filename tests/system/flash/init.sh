#!/bin/sh
# Process 1. The kernel's command line gives FS, the sizes SIZE and BLOCK of the flash in KiB, the SCRIPT, and its JOBS with commas.
export PATH=/bin:/sbin:/usr/bin
busybox mount -t proc proc /proc
busybox --install /rom/bin
mount -t devtmpfs dev /dev
modprobe -a overlay jffs2
[ "$SCRIPT" = full ] || modprobe -a virtio_pci virtio_blk vfat nls_cp437 nls_ascii nls_utf8

new_flash() {
    for module in ubifs ubi mtdram; do [ -z "$device" ] || rmmod $module 2>/dev/null; done
    modprobe mtdram total_size="$SIZE" erase_size="$BLOCK"
    device=mtd0
    [ "$FS" = ubifs ] || return
    cat "/ubi-$BLOCK" >/dev/mtd0
    modprobe ubi mtd=0
    modprobe -a zstd deflate ubifs
    device=ubi0_0
}

# Each job is a boot of the firmware: it mounts the flash anew, and its end kills all processes. Only `boot` keeps the files of the previous job.
for job in $(echo "$JOBS" | tr , ' '); do
    [ "$job" = boot ] || new_flash
    unshare -mpf sh -ec "
        mount -t $FS -o noatime $device /overlay
        mkdir -p /overlay/upper /overlay/work
        mount -t overlay -o noatime,lowerdir=/rom,upperdir=/overlay/upper,workdir=/overlay/work overlay /mnt
        cd /mnt
        mount --bind /dev dev; mount --bind /overlay overlay; mount -t proc proc proc; mount -t tmpfs none tmp
        mkdir tmp/run tmp/lib
        exec chroot . /$SCRIPT.sh $job" && echo "== $job: ok"
done
reboot -nf
