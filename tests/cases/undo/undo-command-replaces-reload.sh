# The user moves the address to a bridge, with a wrong gateway. The reload gets an `undo` that deletes it.
# Right: the login comes back. With the bridge gone, the old file must be loaded again too. (With `netplan apply` it is the same.)
# Tier: slow
. "$LIB/trial.sh"
need systemctl
operator
printf '%s\n' 'link set lan up' 'address flush dev lan' 'address add 192.0.2.2/24 dev lan' 'route replace default via 192.0.2.1' >/etc/network.ip
ip -batch /etc/network.ip
manifest <<'EOF'
- file:
    - /etc/network.ip:
        ensure: present
        content: |
          address flush dev lan
          link add br0 up type bridge
          link set lan master br0
          address add 192.0.2.2/24 dev br0
          route replace default via 192.0.2.254
- exec:
    - ip -batch /etc/network.ip:
        refreshonly: true
        subscribe: ["file#/etc/network.ip"]
        undo: sh -c "ip link del br0 || true"
EOF
comes_back
