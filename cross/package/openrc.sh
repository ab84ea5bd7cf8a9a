is_booted() { [ -e /run/openrc/softlevel ]; }

after_install() {
    ! is_booted || ! starts || outside_a_run rc-service --ifstarted ccm-agent restart
}

before_removal() {
    ! is_booted || rc-service --ifstarted ccm-agent stop
    rm -f /etc/runlevels/*/ccm-agent
}
