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

background() {
    (trap '' HUP; exec "$@") </dev/null >/dev/null 2>&1 &
}
