# A trial moves sshd to another port and is undone. The init script fails to reload, and its restart checks nothing.
# Right: sshd is restarted with its old file. If sshd rejects that file, the running server stays, and the undo fails.
# Tier: slow
need sshd ssh-keygen ss
ssh-keygen -q -t ed25519 -N '' -f host; mkdir -p /run/sshd
# The machine has only SysV scripts.
install -m 755 /dev/null /etc/init.d/rcS; rm -f /usr/bin/{systemctl,sv}
# A child that sshd has just forked still holds the port, and a new sshd then ends without a pid file.
# So `stop` waits until nothing listens.
cat >/etc/init.d/ssh <<'END'
#!/bin/sh
case $1 in
    start) /usr/sbin/sshd && until [ -s /run/sshd.pid ]; do sleep 0.1; done ;;
    stop) kill "$(cat /run/sshd.pid)" && while [ -e /run/sshd.pid ] || [ -n "$(ss -Htl)" ]; do sleep 0.1; done ;;
    restart) $0 stop; $0 start ;;
    status) [ -s /run/sshd.pid ] || exit 3 ;;
    reload) rm /case/may-reload && $0 restart ;;
esac
END
# tries OLD_LINE RESOURCE
tries() {
    echo 'HostKey /case/host' >/etc/ssh/sshd_config; /etc/init.d/ssh restart
    echo "$1" >>/etc/ssh/sshd_config; touch may-reload
    printf -- '- %s\n' 'file: {name: /etc/ssh/sshd_config, ensure: present, content: "HostKey /case/host\nPort 2222\n"}' "$2" | manifest
    applies --confirm-within 5m m.yaml
    listens 2222
}
for resource in "exec: {name: /etc/init.d/ssh reload, undo: 'true'}" \
    "service: {name: ssh, on_change: reload, subscribe: ['file#/etc/ssh/sshd_config']}"; do
    tries 'Port 22' "$resource"
    ends 0 ccm undo
    (listens 22) || fail "sshd keeps the settings of the trial: $resource"
    tries 'Misspelt yes' "$resource"
    ends 4 ccm undo
    (listens 2222) || fail "no server is left: $resource"
done
