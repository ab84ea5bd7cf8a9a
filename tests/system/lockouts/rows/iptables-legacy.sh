# The first rules, with the legacy iptables. Before the trial the kernel has no table, so `iptables-save` prints nothing.
before() {
    with_address
    update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy
    update-alternatives --quiet --set ip6tables /usr/sbin/ip6tables-legacy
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
