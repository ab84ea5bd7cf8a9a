#!/bin/sh
# Boots the system in a directory: machine.sh ROOT, as root, as the first process of new namespaces for processes and mounts.
# ROOT must not be a mount point, or an init that remounts / would change the file system of this machine.
set -e
cd "$1"
mkdir -p proc sys run dev
mount -t proc proc proc
# The settings of the kernel are those of this machine too.
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs dev
for node in null zero full random urandom tty; do
    : >dev/$node
    mount --bind /dev/$node dev/$node
done
ln -s /proc/self/fd dev/fd
mkdir dev/shm
# systemd needs a cgroup that it can divide.
group=sys/fs/cgroup
mount -t cgroup2 cgroup2 $group
mkdir -p "$group/ccm-${1##*/}"
echo 0 >"$group/ccm-${1##*/}/cgroup.procs"
umount $group
exec unshare --cgroup sh -c "mount -t cgroup2 cgroup2 $group && exec env -i PATH=\"$PATH\" container=ccm chroot . /sbin/init"
