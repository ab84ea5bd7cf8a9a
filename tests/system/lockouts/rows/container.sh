# A container starts during a trial that is undone. Its bridge, its link, their address and their route stay.
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/network/if-up.d/routes:
        ensure: present
        mode: "0755"
        content: |
          #!/bin/sh
          [ "$IFACE" != eth0 ] || ip route add blackhole 203.0.113.0/24
- service:
    - networking: {ensure: running, subscribe: ["file#/etc/network/if-up.d/routes"]}
END
}
during() {
    ip -batch - <<'END'
netns add box
link add ctr0 up type bridge
link add ctr1 up master ctr0 type veth peer name eth0 netns box
address add 172.17.0.1/16 dev ctr0
route add 172.18.0.0/16 via 172.17.0.2
END
    printf 'link set eth0 up\naddress add 172.17.0.2/16 dev eth0\n' | ip -netns box -batch -
}
after() {
    ip route | grep -q '^172.18.0.0/16 via 172.17.0.2 dev ctr0' || fail "the route to the container is gone"
    ip netns exec box timeout 10 bash -c ': </dev/tcp/172.17.0.1/22' || fail "the container does not reach the machine"
}
