# The first rules of a machine without IPv4 drop everything, also the router advertisements.
address=$slaac
before() {
    echo IPv6AcceptRA=yes | with_networkd
    start netfilter-persistent
    manifest <<'END'
- file:
    - /etc/iptables/rules.v6:
        ensure: present
        content: |
          *filter
          :INPUT DROP [0:0]
          COMMIT
- service:
    - netfilter-persistent: {ensure: running, subscribe: ["file#/etc/iptables/rules.v6"]}
END
}
