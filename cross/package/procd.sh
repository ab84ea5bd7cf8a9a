# OpenWrt's image builder sets IPKG_INSTROOT, and runs the scripts outside of the image.
is_booted() { [ -z "${IPKG_INSTROOT:-}" ] && [ "${PKG_ROOT:-/}" = / ] && [ -e /etc/rc.common ]; }

after_install() {
    is_booted && /etc/init.d/ccm-agent running >/dev/null 2>&1 && starts || return 0
    outside_a_run /etc/init.d/ccm-agent restart
}

before_removal() {
    # opkg also calls this before an upgrade.
    [ "$1" != upgrade ] && is_booted || return 0
    /etc/init.d/ccm-agent disable
    /etc/init.d/ccm-agent stop 2>/dev/null
}
