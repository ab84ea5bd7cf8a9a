# A copy of this Debian in ./card, whose changes go to /run/upper. Its name server is 127.0.0.3, and that of the laptop is 127.0.0.2.
. "$LIB/apt.sh"
rm -f /etc/resolv.conf; echo 'nameserver 127.0.0.2' >/etc/resolv.conf
mkdir /run/{upper,work} card
mount -t overlay overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work card || { echo "needs overlayfs"; exit 77; }
echo 'nameserver 127.0.0.3' >card/etc/resolv.conf

# enter COMMAND...: runs the command in a chroot of the card, with /proc and /dev, as image builders do.
enter() { unshare -m sh -c 'mount --rbind /proc card/proc && mount --rbind /dev card/dev && exec chroot card "$@"' - "$@"; }
# offer NAME <<EOF: a package with this postinst is the only one that the card's apt knows.
offer() {
    need apt-get dpkg-deb dpkg-scanpackages
    rm -rf card/etc/apt/{sources.list.d,apt.conf.d}/* card/var/lib/apt/lists/*
    { echo '#!/bin/sh -e'; cat; } | install -D /dev/stdin "$1/DEBIAN/postinst"
    deb built "$1" 1; publish built; cp -r /srv/built card/srv/packages
    echo 'deb [trusted=yes] file:/srv/packages ./' >card/etc/apt/sources.list
}
# network_manager: NetworkManager is enabled on the card.
network_manager() {
    mkdir -p card/etc/NetworkManager card/etc/systemd/system/multi-user.target.wants
    install /bin/true card/usr/sbin/NetworkManager
    printf '[Service]\nExecStart=/usr/sbin/NetworkManager\n[Install]\nWantedBy=multi-user.target\n' >card/lib/systemd/system/NetworkManager.service
    ln -sf /lib/systemd/system/NetworkManager.service card/etc/systemd/system/multi-user.target.wants/
}
# read_only_pi: the card has the fstab of a Raspberry Pi, and m.yaml applies the example that makes it read-only.
read_only_pi() {
    cp /checkout/examples/raspberry-pi/read-only.yaml .
    printf 'PARTUUID=1-01 /boot/firmware vfat defaults 0 2\nPARTUUID=1-02 / ext4 defaults 0 1\n' >card/etc/fstab
    manifest <<<'- apply: [read-only.yaml: {data: {boot: /boot/firmware}}]'
}
