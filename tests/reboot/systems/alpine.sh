# Alpine. The tarball needs the packages alpine-base, dropbear and dropbear-dbclient.
LACKS=uci
PACKAGE=$(echo /reboot/packages/ccm-*.apk)
is_ready() { rc-status --runlevel | grep default && ! pidof openrc; }
has_package() { apk info --installed "$1"; }

# The services that Alpine's installer enables.
prepare() {
    printf 'auto lo\niface lo inet loopback\n' >etc/network/interfaces
    for service in boot/bootmisc boot/hostname boot/modules boot/sysctl boot/networking default/crond default/dropbear; do
        [ -f "etc/init.d/${service#*/}" ] || { echo "the tarball has no service ${service#*/}" >&2; exit 1; }
        ln -sf "/etc/init.d/${service#*/}" "etc/runlevels/$service"
    done
}
