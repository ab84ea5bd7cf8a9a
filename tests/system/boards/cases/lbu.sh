# A diskless Alpine gets an admin and a service, and the site ends with `lbu commit -d`. Other runs restart services that others depend on.
# Right: the next boot has the whole site. OpenRC can still stop and restart crond and chronyd.
# Systems: diskless
. "$CHECKOUT/tests/system/boards/lib.sh"
holds "grep '^tmpfs / tmpfs ' /proc/mounts"

ann_logs_in() { $CCM_SSH -n -l ann -i ann -o BatchMode=yes board 'id -Gn' >ann.txt 2>&1 || fail "ann cannot log in $1: $(cat ann.txt)"; }
new_admin() {
    # The archive of the installer. It has the old host name, so only -d replaces it.
    holds 'lbu commit && touch /root/unsaved'
    ssh-keygen -q -t ed25519 -N '' -f ann
    manifest role.yaml <<END
- hostname: [kiosk: {}]
- user: [ann: {groups: [wheel], authorized_keys: ["$(cat ann.pub)"]}]
- file:
    - /usr/local/bin/app: {content: "#!/bin/sh\nexec sleep 9999\n", mode: "0755"}
    - /etc/init.d/app: {content: "#!/sbin/openrc-run\ncommand=/usr/local/bin/app\ncommand_background=true\npidfile=/run/app.pid\n", mode: "0755"}
- service: [app: {ensure: running, enable: true}]
END
    manifest <<'END'
- apply: [role.yaml: {}]
- exec: [lbu commit -d: {refreshonly: true, subscribe: ["apply#*"]}]
END
    applies --host board m.yaml; ann_logs_in 'before the boot'
    cut_power
    holds 'test ! -e /root/unsaved'
    ann_logs_in 'after the boot'; grep -qw wheel ann.txt || fail "ann is not an admin"
    stable --host board m.yaml
}

# restarts SERVICE: a run changes its settings, and the service subscribes to them.
restarts() {
    manifest <<END
- line: [/etc/conf.d/$1: {line: "# Edit $SRANDOM"}]
- service: [$1: {subscribe: ["line#/etc/conf.d/$1"]}]
END
    applies --host board m.yaml; says "service#$1 refreshed"
}
is_started() { on "rc-service $1 status" >status.txt 2>&1; }
is_manageable() {
    within 30 is_started "$1" || fail "$1 does not start again: $(cat status.txt)"
    holds "pidof $1"; mv board.txt old.pid
    restarts "$1"
    holds "pidof $1"; ! cmp -s board.txt old.pid || fail "$1 was not restarted"
    holds "rc-service $1 stop && ! pidof $1 && rc-service $1 start"
}
restart_of_syslog() { restarts syslog; is_manageable chronyd; is_manageable crond; }
restart_of_networking() { holds 'touch /etc/conf.d/networking'; restarts networking; is_manageable chronyd; }

parts new_admin restart_of_syslog restart_of_networking
