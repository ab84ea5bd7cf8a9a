# A new script for ufw blocks a network that the operator is in. It removes nothing when ufw stops.
before() {
    with_address
    ufw allow 22/tcp
    sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
    rm /etc/ufw/after.init
    start ufw
    manifest <<'END'
- file:
    - /etc/ufw/after.init:
        ensure: present
        mode: "0750"
        content: |
          #!/bin/sh
          [ "$1" != start ] || iptables -I INPUT -s 203.0.0.0/16 -j DROP
- service:
    - ufw: {ensure: running, subscribe: ["file#/etc/ufw/after.init"]}
END
}
