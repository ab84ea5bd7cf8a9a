# ssh is removed from the zone for good. That makes a new file in /etc/firewalld/zones.
boots=yes
before() {
    with_address
    start firewalld
    firewall-cmd --state
    manifest <<'END'
- exec:
    - firewall-cmd --permanent --remove-service=ssh: {alias: zone, undo: "true"}
    - firewall-cmd --reload: {refreshonly: true, subscribe: ["exec#zone"]}
END
}
