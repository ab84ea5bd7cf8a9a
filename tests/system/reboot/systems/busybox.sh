# BusyBox and Dropbear. The boot script is a stand-in that reads the files that Buildroot reads.
LACKS='package priority uci'
PACKAGE=/none.deb
is_ready() { test -e /run/booted; }

prepare() {
    mkdir -p sbin root run etc/dropbear etc/cron/crontabs
    chroot . /bin/busybox --install -s
    echo ID=buildroot >etc/os-release
    echo root:x:0:0::/root:/bin/sh >etc/passwd
    echo root:x:0: >etc/group
    (umask 077 && echo 'root:*:::::::' >etc/shadow)
    printf '%s\n' 'proc /proc proc defaults' 'sysfs /sys sysfs defaults' 'tmpfs /run tmpfs mode=755' 'tmpfs /var tmpfs mode=755' >etc/fstab
    printf '::sysinit:%s\n' '/bin/sh /etc/boot' '/sbin/swapon -a' /etc/init.d/rcS >etc/inittab
    # The service starts disabled.
    mv etc/init.d/S50beacon etc/init.d/K50beacon
    cat >etc/boot <<'EOF'
mount -a
ln -s /run /var/run
hostname -F /etc/hostname
for file in /etc/sysctl.d/*.conf /etc/sysctl.conf; do [ ! -f "$file" ] || sysctl -p "$file"; done
for module in $(grep -hsv '^[#;]' /etc/modules-load.d/*.conf); do modprobe "$module"; done
ip link set lo up
crond -c /etc/cron/crontabs
dropbear -R -p 127.0.0.1:22
EOF
}
