# A machine that has the signs of BusyBox's init, and of no other.

busybox_init() {
    rm -rf /usr/bin/{systemctl,sv} /usr/sbin/{update-rc.d,rc-service,init} /lib/systemd /etc/init.d/*
    install /bin/true /etc/init.d/rcS
    printf '%s\n' ::sysinit:/etc/init.d/rcS '::respawn:/sbin/getty 115200 ttyS0' >/etc/inittab
}
# one_boot COMMANDS: runs them with an empty /run and /tmp. Then the power fails.
one_boot() { unshare --pid --fork --mount-proc sh -ec "mount -t tmpfs -o mode=755 none /run; mount -t tmpfs none /tmp; $1"; }
# next_boot: runs the sysinit lines of inittab, and waits until the undo has removed its hook.
next_boot() {
    grep -q 'undo --boot' /etc/inittab || fail "inittab has no hook"
    quietly one_boot "$(sed -n 's/^::sysinit://p' /etc/inittab)
        timeout 100 sh -c 'while grep -q undo /etc/inittab; do sleep 0.2; done'"
}
