# A daemon without a pid file is dead, and a refresh with a wrong configuration leaves no process. The user repairs the file.
# Right: `ensure: running` starts the daemon.
. "$LIB/init-scripts.sh"
scripts_only; mkdir -p /opt/app; cp /bin/sleep /opt/app/webd
program /usr/sbin/webd <<<'grep -q bad /etc/webd.conf || setsid -f /opt/app/webd 900 >/dev/null 2>&1; sleep 0.3'
program /etc/init.d/S90webd <<<'case $1 in start | restart) /usr/sbin/webd ;; esac'
manifest <<'END'
- file: [/etc/webd.conf: {content: bad}]
- service: [webd: {ensure: unmanaged, subscribe: ["file#/etc/webd.conf"]}]
END
applies; echo good >/etc/webd.conf
manifest <<<'- service: [webd: {ensure: running}]'
applies; within 5 pgrep -f ^/opt/app/webd >/dev/null || fail "the daemon is not started"
