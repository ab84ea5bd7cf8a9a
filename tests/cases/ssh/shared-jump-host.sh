# The operator shares connections, and reaches the router's own LAN address through the router. A trial allows the key from the LAN only.
# Right: the open connection to the jump host confirms nothing, however ssh gets to that host.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl
target gate 2201; installed
cat >>~/.ssh/config <<'END'
  BindAddress 127.0.0.9
Host jump.lan
  ProxyJump gate
Host command.lan
  ProxyCommand /usr/bin/ssh -W %h:%p gate
Host hops.lan
  ProxyJump gate,plain.lan
Host *.lan
  HostName 127.0.0.1
  Port 2201
  HostKeyAlias target
END
share_connections; ssh gate test 1; wrapper -F ~/.ssh/config
manifest <<<"- file: [/root/.ssh/authorized_keys: {ensure: present, mode: '0600', content: 'from=\"127.0.0.1\" $(cat ~/.ssh/id_ed25519.pub)'}]"
for way in jump.lan command.lan 'hops.lan --ssh ./via'; do
    refuses 4 'was undone' --host $way --confirm-within $SHORT_TRIAL m.yaml; says 'Permission denied'
    ssh -S none -o BatchMode=yes gate test 1 || fail "locked out through $way"
done
