# Debian with systemd, cron and OpenSSH.
LACKS=uci
PACKAGE=$(echo /reboot/packages/*.deb)
is_ready() { test -d /run/sshd && systemctl is-active multi-user.target; }
has_package() { dpkg --status "$1" | grep 'install ok installed'; }
make_key() { ssh-keygen -q -t ed25519 -N '' -f key; }
log_in() { ssh -n -i key -o BatchMode=yes -o StrictHostKeyChecking=no "$1@127.0.0.1" "$2"; }

# These units take long under emulation, and read none of the settings.
prepare() {
    for unit in serial-getty@ getty@ getty-static e2scrub_reap; do
        ln -s /dev/null "etc/systemd/system/$unit.service"
    done
    # Mounts and swap wait for their devices.
    mkdir etc/systemd/system/systemd-udev-trigger.service.d
    printf '%s\n' '[Service]' 'ExecStart=' 'ExecStart=udevadm trigger --action=add --subsystem-match=block' \
        >etc/systemd/system/systemd-udev-trigger.service.d/disks.conf
}
