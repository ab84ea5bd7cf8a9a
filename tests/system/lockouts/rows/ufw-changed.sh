# The rule for ssh gets a wrong port.
before() {
    with_address
    ufw allow 22/tcp
    sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
    start ufw
    manifest <<'END'
- line:
    - /etc/ufw/user.rules: {line: -A ufw-user-input -p tcp --dport 2222 -j ACCEPT, pattern: "^-A ufw-user-input -p tcp "}
- service:
    - ufw: {ensure: running, subscribe: ["line#/etc/ufw/user.rules"]}
END
}
