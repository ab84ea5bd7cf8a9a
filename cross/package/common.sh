#!/bin/sh
# The start of every script in ccm's packages. The functions of one init system follow, and a call of one of them.
# No script starts an agent that does not run, and none fails the package manager.

# A run of ccm may be what changes this package, and ending the agent would interrupt the package manager.
# So during a run, the command waits in the background until the run has ended.
outside_a_run() {
    for lock in /run/ccm.lock /var/run/ccm.lock; do
        if [ -e $lock ] && ! flock -n $lock true; then
            background sh -c 'flock "$0" true; exec "$@"' $lock "$@"
            return
        fi
    done
    "$@"
}

# An agent that runs can still fetch a repair, so it is not given up for a program that does not start.
# A check that the running program fails too says nothing about the new one.
starts() {
    { /usr/bin/ccm --version && { /usr/bin/ccm agent --check || ! "/proc/$(pidof -s ccm)/exe" agent --check; }; } >/dev/null 2>&1 && return
    echo "ccm: the new /usr/bin/ccm does not start, so a running agent is not restarted" >&2
    return 1
}

background() {
    (trap '' HUP; exec "$@") </dev/null >/dev/null 2>&1 &
}
