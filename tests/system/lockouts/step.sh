# One step of a row, in the machine: step.sh STEP [ARGUMENT]
set -eu
cd /root
. /lockouts/lib.sh
. /lockouts/row.sh

snapshot() {
    ip address
    ip -4 route show table all
    ip -6 route show table all
}

# It does not call ccm, which would undo a trial that has lost its watcher.
is_open() { find /var/lib/ccm/journal | grep -Eq '\.(running|trial|undoing)$'; }

case $1 in
    prepare)
        mv /lockouts/ccm /usr/local/bin
        before
        echo "== row: $address $ends"
        echo "== boots: $boots"
        ;;
    remember)
        snapshot
        ls /sys/class/net | sed 's/.*/ &[:@]/' >links.before
        network >network.before
        journalctl --quiet --lines=1 --cursor-file=cursor
        ;;
    trial)
        # This runs in a login, which loses its connection.
        exec >/dev/ttyS0 2>&1
        code=0
        ccm apply --confirm-within "$2s" $flags m.yaml || code=$?
        echo "== exit $code of ccm at $(date +%s%3N)"
        echo '== applied'
        ;;
    probe) is_open && echo "$(date +%s%3N) open" || echo "$(date +%s%3N) over" ;;
    during) during ;;
    reset)
        # What a command has written must be on the disk, or the boot would prove nothing.
        sync
        (sleep 1 && echo b >/proc/sysrq-trigger) &
        ;;
    settle)
        systemctl is-system-running --wait || true
        # firewalld loads its rules after its start.
        ! systemctl --quiet is-active firewalld || firewall-cmd --state
        while is_open; do sleep 1; done
        ;;
    judge)
        while is_open; do sleep 1; done
        ccm history "${2:-1}" | tee history
        echo "== history: $(head -n 2 history | grep -E '^[0-9 ]' | tail -n 1 | sed -E 's/^ +//; s/^[0-9]+ +[^ ]+ +([^ ]+) .*/\1/')"
        network | diff network.before - || fail "the network differs"
        after
        ;;
    explain)
        set +e
        snapshot
        network | diff network.before -
        systemctl --no-pager --failed
        ps -e -o pid,etimes,times,args | grep -v ' \['
        journalctl --no-hostname --output=short-monotonic --cursor-file=cursor | grep -Ev 'UFW BLOCK|sshd|logind|session-'
        ;;
esac
