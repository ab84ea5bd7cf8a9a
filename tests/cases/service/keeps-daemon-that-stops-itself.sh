# A script only calls its program, which forks and has its own option to stop. The daemon has crashed.
# Right: ccm starts it again.
. "$LIB/init-scripts.sh"
scripts_only; install -D /usr/bin/sleep /opt/beacon
program /usr/sbin/beacon <<<'case $1 in -D) /opt/beacon 9999 >/dev/null 2>&1 & ;; -k) pkill -ox beacon ;; esac'
program /etc/init.d/S50beacon <<<'case $1 in start) /usr/sbin/beacon -D ;; stop) /usr/sbin/beacon -k ;; *) exit 1 ;; esac'
manifest <<<'- service: [beacon: {ensure: running}]'
applies; pgrep -x beacon >/dev/null || fail "the daemon is not started"
