# Alpine. The tarball needs the packages alpine-base and openssh.
LACKS='uci mkfs'
PACKAGE=$(echo /reboot/packages/ccm-*.apk)
is_ready() { rc-status --runlevel | grep default && ! pidof openrc; }
has_package() { apk info --installed "$1"; }
make_key() { ssh-keygen -q -t ed25519 -N '' -f key; }
log_in() { ssh -n -i key -o BatchMode=yes -o StrictHostKeyChecking=no "$1@127.0.0.1" "$2"; }

prepare() {
    printf 'auto lo\niface lo inet loopback\n' >etc/network/interfaces
    . reboot/alpine-services.sh
}
