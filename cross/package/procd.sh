# OpenWrt's image builder sets IPKG_INSTROOT, and runs the scripts outside of the image.
is_booted() { [ -z "${IPKG_INSTROOT:-}" ] && [ "${PKG_ROOT:-/}" = / ] && [ -e /etc/rc.common ]; }

# If the firmware has ccm, a program that sysupgrade keeps would hide that of the next firmware.
prefer_the_firmware() {
    [ -n "${IPKG_INSTROOT:-}" ] || [ -e /rom/usr/bin/ccm ] || return 0
    sed -i '/^# The program/,$d' "${IPKG_INSTROOT:-}/lib/upgrade/keep.d/ccm"
    [ -n "${IPKG_INSTROOT:-}" ] || return 0
    mkdir -p "$IPKG_INSTROOT/etc/uci-defaults"
    cat >"$IPKG_INSTROOT/etc/uci-defaults/10-ccm" <<'END'
# At the first boot: replaces the ccm that the previous system has kept. A link takes no space.
[ -e /rom/usr/bin/ccm ] && grep -qx /usr/bin/ccm /lib/upgrade/keep.d/ccm || exit 0
ln -sf /rom/usr/bin/ccm /usr/bin/ccm &&
    cp /rom/etc/init.d/ccm-agent /etc/init.d &&
    cp /rom/lib/upgrade/keep.d/ccm /lib/upgrade/keep.d
END
}

after_install() {
    prefer_the_firmware
    is_booted && /etc/init.d/ccm-agent running >/dev/null 2>&1 && starts || return 0
    outside_a_run /etc/init.d/ccm-agent restart
}

before_removal() {
    # opkg also calls this before an upgrade.
    [ "$1" != upgrade ] && is_booted || return 0
    /etc/init.d/ccm-agent disable
    /etc/init.d/ccm-agent stop 2>/dev/null
}
