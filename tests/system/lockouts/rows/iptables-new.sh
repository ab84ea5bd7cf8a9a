# The first rules have a wrong port. Without its file, netfilter-persistent unloads nothing.
before() {
    with_address
    start netfilter-persistent
    manifest <<'END'
- file:
    - /etc/iptables/rules.v4:
        ensure: present
        content: |
          *filter
          :INPUT DROP [0:0]
          -A INPUT -p tcp --dport 2222 -j ACCEPT
          COMMIT
- service:
    - netfilter-persistent: {ensure: running, subscribe: ["file#/etc/iptables/rules.v4"]}
END
}
