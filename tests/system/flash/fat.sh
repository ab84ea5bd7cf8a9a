#!/bin/sh
# fat.sh JOB: changes a FAT /boot, lists it, and cuts the power. The disk must then have what was listed.
set -e
cd /tmp
mount -t vfat -o noatime /dev/vda /boot
mkdir -p /boot/EFI/BOOT efi/boot efi/new/deep
echo 'root=/dev/mmcblk0p2 rootwait' >/boot/cmdline.txt
seq 2000 | tee /boot/config.txt /boot/EFI/stray >/boot/EFI/BOOT/BOOTX64.EFI
seq 3000 | tee efi/boot/bootx64.efi >efi/new/deep/a-long-name.conf
tar czf efi.tgz efi
sync
# From now on, only what ccm flushes reaches the disk.
echo 0 >/proc/sys/vm/dirty_writeback_centisecs

# run RESOURCES FLAG...: the run must change something.
run() {
    echo "ccm: {resources: [$1]}" >m.yaml
    shift
    ccm apply --no-report --detailed-exitcodes "$@" m.yaml && exit 1
    [ $? = 2 ]
}
words='file: [/boot/cmdline.txt: {ensure: present, into: words, values: {panic: 10}}]'
removal='file: [/boot/EFI: {ensure: absent, force: true}, /boot/config.txt: {ensure: absent}]'
case $1 in
    words) run "$words" ;;
    lines) run 'line: [a: {path: /boot/config.txt, line: a=1}, b: {path: /boot/config.txt, line: b=2}]' ;;
    validated) run 'file: [/boot/config.txt: {ensure: present, content: new, validate: "grep -q new %"}]' ;;
    new-file) run 'file: [/boot/new.txt: {ensure: present, content: new}]' ;;
    directory) run 'file: [/boot/empty: {ensure: directory}]' ;;
    parents) run 'file: [/boot/a/b/new.txt: {ensure: present, parents: true, content: new}]' ;;
    purge) run 'file: [/boot/EFI: {ensure: directory, source: efi, recurse: true, purge: true}]' ;;
    scaffold) run 'scaffold: [/boot/EFI: {ensure: present, source: efi, purge: true}]' ;;
    archive) run 'archive: [/boot/efi.tgz: {ensure: present, url: /tmp/efi.tgz, extract_parent: /boot, creates: /boot/efi/new}]' ;;
    removal) run "$removal" ;;
    open-trial) run "$words" --confirm-within 5m ;;
    undone-trial) run "$words" --confirm-within 5m; ccm undo ;;
    undone-removal) run "$removal" --undoable; ccm undo ;;
esac
case $1 in purge | scaffold | archive) cmp efi/boot/bootx64.efi /boot/EFI/BOOT/BOOTX64.EFI ;; esac
cd /boot
find . -type f -exec md5sum {} + -o -print | sed 's/^/== has /'
# Setting the terminal waits until it has sent everything.
stty sane
echo b >/proc/sysrq-trigger
