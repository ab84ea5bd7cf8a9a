# The driver of the card is blacklisted and unloaded. Nothing in the undo loads it again, but a boot does.
ends=rebooted
flags=--reboot-if-needed
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/modprobe.d/unused.conf: {ensure: present, content: "blacklist virtio_net\n"}
- exec:
    - modprobe -r virtio_net: {refreshonly: true, subscribe: ["file#/etc/modprobe.d/unused.conf"]}
END
}
after() { [ ! -e /etc/modprobe.d/unused.conf ] || fail "the new file has stayed"; }
