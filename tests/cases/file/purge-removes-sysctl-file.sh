# Forwarding is turned on. Then /etc/sysctl.d is copied from the site, with purge.
# Right: the file of the sysctl resource stays, so the value survives a boot, and the second run changes nothing.
need sysctl
mkdir tree; echo 'vm.swappiness = 10' >tree/10-site.conf
manifest <<'EOF'
- sysctl:
    - net.ipv4.ip_forward: {value: "1"}
- file:
    - /etc/sysctl.d: {ensure: directory, source: tree, recurse: true, purge: true}
EOF
applies
sysctl -qw net.ipv4.ip_forward=0; sysctl -q --system --pattern ip_forward >/dev/null
[ "$(sysctl -n net.ipv4.ip_forward)" = 1 ] || fail "the run exits 0, and forwarding is off after a boot; /etc/sysctl.d has: $(ls /etc/sysctl.d)"
stable
