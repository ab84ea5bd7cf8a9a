# A refresh switches ufw on without a rule for ssh. The undo repeats that refresh.
boots=yes
before() {
    with_address
    start ufw
    manifest <<'END'
- file:
    - /etc/ufw/applications.d/shop: {ensure: present, content: "[Shop]\ntitle=Shop\ndescription=Shop\nports=443/tcp\n"}
- exec:
    - ufw --force enable: {refreshonly: true, subscribe: ["file#/etc/ufw/applications.d/shop"]}
END
}
