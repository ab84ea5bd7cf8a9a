# Two drop-ins are only valid together, and the service follows both.
# Right: the run succeeds, and a new server listens.
. "$LIB/program.sh"
. "$LIB/local-sshd.sh"
sshd_files; echo 'KbdInteractiveAuthentication no' >>/etc/ssh/sshd_config; install /dev/null /etc/init.d/rcS
program /etc/init.d/sshd <<'END'
case $1 in
    start) /usr/sbin/sshd && until [ -s /run/sshd.pid ]; do sleep 0.1; done ;;
    stop) pid=$(cat /run/sshd.pid); kill "$pid"; while [ -e "/proc/$pid" ]; do sleep 0.1; done ;;
    restart) $0 stop; $0 start ;;
    status) kill -0 "$(cat /run/sshd.pid)" 2>/dev/null || exit 3 ;;
esac
END
quietly /usr/sbin/sshd -t; quietly /etc/init.d/sshd start; old=$(cat /run/sshd.pid)
manifest <<'END'
- file:
    - /etc/ssh/sshd_config.d/10-a.conf: {content: "AuthenticationMethods publickey,keyboard-interactive\n"}
    - /etc/ssh/sshd_config.d/10-b.conf: {content: "KbdInteractiveAuthentication yes\n"}
- service: [sshd: {provider: sysv, subscribe: ["file#/etc/ssh/sshd_config.d/*"]}]
END
applies
listens 2222; [ "$(cat /run/sshd.pid)" != "$old" ] || fail "no new server"
