# The machine moves from ifupdown to networkd, with a wrong gateway. A stopped networkd leaves its address and route.
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/systemd/network/50-lan.network:
        ensure: present
        mode: "0644"
        content: |
          [Match]
          Name=eth0
          [Network]
          Address=192.0.2.2/24
          Gateway=192.0.2.254
- service:
    - networking: {ensure: stopped, enable: false}
    - systemd-networkd: {ensure: running, enable: true}
END
}
