# The target has `ufw limit`, which rejects the sixth connection in 30 seconds. A trial stops its ssh server.
# Right: the limit rejects no connection of ccm, and not the operator's next login.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl ufw iptables
target gate 2201; installed
sed -i '/-i lo -j ACCEPT/d' /etc/ufw/before.rules; sed -i 's/^IPV6=.*/IPV6=no/' /etc/default/ufw
ends 0 ufw logging off; ends 0 ufw limit 22/tcp; ends 0 ufw --force enable
start='/usr/sbin/sshd -o ListenAddress=127.0.0.1 -o SetEnv=PATH=/opt/box'
mkdir -p /run/sshd; $start
printf 'Host guarded\n  HostName 127.0.0.1\n  HostKeyAlias target\n' >>~/.ssh/config
manifest <<<"- exec: [stop: {command: \"/bin/sh -c 'kill \$(cat /run/sshd.pid)'\", undo: $start}]"
refuses 4 'was undone' --host guarded --confirm-within 30s m.yaml
ends 0 ssh guarded test 1
rejected() { iptables -nvxL ufw-user-limit | awk '/REJECT/ { print $1 }'; }
[ "$(rejected)" = 0 ] || fail "ufw has rejected $(rejected) connections"

for _ in {1..6}; do ssh guarded test 1 2>/dev/null; done
[ "$(rejected)" -gt 0 ] || fail "setup: ufw limits nothing"
