#!/bin/sh
# replace.sh OPTION: applies the site of a FAT disk, and cuts the power. `cargo xtask powercut-blocks` records the writes.
set -e
mount -t vfat -o "noatime,$1" /dev/vda /boot
rm /boot/upper/www/gap-*
sync
ccm apply --no-report /boot/site.yaml
echo '== applied'
# Setting the terminal waits until it has sent everything.
stty sane
echo b >/proc/sysrq-trigger
