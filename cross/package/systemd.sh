is_booted() { [ -z "${DPKG_ROOT:-}" ] && [ -d /run/systemd/system ]; }

# deb-systemd-invoke obeys policy-rc.d.
agent() {
    outside_a_run "$(command -v deb-systemd-invoke || echo systemctl)" "$1" ccm-agent.service
}

after_install() {
    [ "$1" = configure ] && is_booted || return 0
    systemctl daemon-reload
    ! starts || agent try-restart
}

before_removal() {
    [ "$1" = remove ] && is_booted || return 0
    agent stop
}

after_removal() {
    # The other edition may have the unit by now.
    [ ! -e "${DPKG_ROOT:-}/usr/lib/systemd/system/ccm-agent.service" ] || return 0
    [ "$1" != purge ] || rm -f "${DPKG_ROOT:-}"/etc/systemd/system/*.wants/ccm-agent.service
    ! is_booted || systemctl daemon-reload
}
