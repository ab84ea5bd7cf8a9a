# The rule for ssh gets a wrong port.
before() {
    with_address
    printf '*filter\n:INPUT DROP [0:0]\n-A INPUT -p tcp --dport 22 -j ACCEPT\nCOMMIT\n' >/etc/iptables/rules.v4
    start netfilter-persistent
    manifest <<'END'
- line:
    - /etc/iptables/rules.v4: {line: -A INPUT -p tcp --dport 2222 -j ACCEPT, pattern: "^-A INPUT "}
- service:
    - netfilter-persistent: {ensure: running, subscribe: ["line#/etc/iptables/rules.v4"]}
END
}
