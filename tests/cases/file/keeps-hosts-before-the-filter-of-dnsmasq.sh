# A list of hosts lies among the drop-ins of dnsmasq. A later resource makes dnsmasq read only `*.conf` there.
# Right: the list is written. If that resource sets no filter, it is refused.
need dnsmasq; mkdir -p /etc/{default,dnsmasq.d}; : >/etc/dnsmasq.conf
before() {
    rm -f /etc/dnsmasq.d/hosts; echo CONFIG_DIR=/etc/dnsmasq.d >/etc/default/dnsmasq
    printf '%s\n' '- file: [/etc/dnsmasq.d/hosts: {content: "10.0.0.1 a\n"}]' "$1" | manifest
}
before '- file: [/etc/default/dnsmasq: {content: "CONFIG_DIR=/etc/dnsmasq.d,*.conf\n"}]'; applies
before '- file: [/etc/default/dnsmasq: {into: ini, values: {CONFIG_DIR: "/etc/dnsmasq.d,*.conf"}}]'; applies
before '- line: [filter: {path: /etc/default/dnsmasq, line: "CONFIG_DIR=/etc/dnsmasq.d,*.conf"}]'; applies
before '- file: [/etc/default/dnsmasq: {into: ini, values: {ENABLED: 1}}]'; refuses 4 'dnsmasq rejects'
