# The real systemd as the first process of a PID namespace.
# After a boot, `inside COMMAND` runs a command there; ccm and systemctl do so by themselves.

# empty_systemd TARGET...: removes all units, adds empty targets, and makes the cgroup $group.
empty_systemd() {
    need systemctl /lib/systemd/systemd nsenter
    rm -rf /{etc,lib}/systemd/{system,system-generators}/*
    for target in sysinit basic multi-user "$@"; do printf '[Unit]\nDescription=%s\n' "$target" >"/lib/systemd/system/$target.target"; done
    mount -t cgroup2 none /sys/fs/cgroup && group=$(mktemp -d /sys/fs/cgroup/case.XXXXXX) || { echo "needs cgroup2"; exit 77; }
    trap '[ -z "$outer" ] || kill -9 $outer; PATIENCE=25 within 5 find "$group" -depth -type d -delete 2>/dev/null' EXIT
}
NO_LOG='--log-target=null --default-standard-output=null'
# start_systemd CGROUP FLAGS [COMMAND]: the command runs in the new namespaces, before systemd.
start_systemd() {
    (echo $BASHPID >"$1/cgroup.procs"
        container=case exec unshare --cgroup --pid --fork --kill-child --mount-proc sh -ec "
            mount -o bind,ro /proc/sys /proc/sys; ${3:-true}
            umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup
            exec /lib/systemd/systemd --unit=multi-user.target $2") >/dev/null 2>&1 &
    outer=$!; disown
    within 20 systemd_is_up || fail "setup: systemd does not start"
}
systemd_is_up() { first=$(pgrep -P $outer) && test -S "/proc/$first/root/run/systemd/private"; }
run_inside() {
    inside() { nsenter -t "$first" -m -p env -C "$PWD" "$@"; }
    ccm() { inside ccm "$@"; }
    systemctl() { inside systemctl "$@"; }
}

# boot_systemd: boots with no units but those of the case.
boot_systemd() {
    empty_systemd timers sockets
    rm -f /usr/sbin/policy-rc.d
    start_systemd "$group" "$NO_LOG"; run_inside
    systemctl start multi-user.target
}
# unit NAME LINE...
unit() { printf '%s\n' "${@:2}" >"/etc/systemd/system/$1"; }

# boot_with_journal: as boot_systemd, with the journal and journalctl. $BEFORE_SYSTEMD runs in its namespaces first.
boot_with_journal() {
    need systemctl journalctl
    mkdir /run/kept && cp /lib/systemd/system/systemd-journald.{service,socket} /run/kept/
    empty_systemd sockets
    rm -rf /var/log/journal
    grep -v '^Sockets=' /run/kept/systemd-journald.service >/lib/systemd/system/systemd-journald.service
    cp /run/kept/systemd-journald.socket /lib/systemd/system/
    printf '[Journal]\nReadKMsg=no\nAudit=\n' >/etc/systemd/journald.conf
    [ -s /etc/machine-id ] || echo 0123456789abcdef0123456789abcdef >/etc/machine-id
    start_systemd "$group" --log-target=journal "${BEFORE_SYSTEMD:-}"; run_inside
    journalctl() { inside journalctl "$@"; }
    systemctl start multi-user.target systemd-journald.service || fail "setup: the journal does not start"
}
# logged UNIT TEXT
logged() { journalctl -u "$1" -o cat | grep -qF -- "$2"; }

# systemd_with UNIT...: prepares a machine with these units of the system and those in /case/units.
systemd_with() {
    need systemctl
    mkdir -p units && for name; do cp "/lib/systemd/system/$name" units/; done
    empty_systemd local-fs sockets
    rm -rf /etc/init.d/*
    cp -a units/. /lib/systemd/system/
    run_inside
}
# power_on: boots that machine, with an empty /run. `power_off` kills all of its processes.
power_on() { start_systemd "$(mktemp -d "$group/boot.XXXXXX")" "$NO_LOG" 'mount -t tmpfs -o mode=755 none /run'; }
power_off() { kill -9 $outer; within 10 test ! -e "/proc/$first"; }
