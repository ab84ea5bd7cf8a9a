# ufw is switched on without a rule for ssh. With the old file, its unit does not stop the firewall.
before() {
    with_address
    start ufw
    manifest <<'END'
- line:
    - /etc/ufw/ufw.conf: {line: ENABLED=yes, pattern: ^ENABLED=}
- service:
    - ufw: {ensure: running, subscribe: ["line#/etc/ufw/ufw.conf"]}
END
}
