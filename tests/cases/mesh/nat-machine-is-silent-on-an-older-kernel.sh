# A board behind NAT starts mesh0. Its kernel is from before July 2023, as many vendors' kernels are.
# Right: it greets its hub, so that the operator can reach it.
# Such a kernel sends the first keepalive when the link comes up or a peer is set, but only if it has its private key by then.
# It never tries again. wireguard-go does, so a wrapper of wg notes what that kernel would do.
. "$LIB/wireguard-quick.sh"
gw=$(new_key)
record "$(machine gw 10.20.0.1 "$gw" 'endpoint: "127.0.0.1:51820", listen_port: 51820, hub: true')" "$(machine boat 10.20.0.2 "$own" 'nat: true')"
ends 0 ccm mesh apply --node boat
mv /usr/bin/wg /usr/bin/wg.real
install /dev/stdin /usr/bin/wg <<END
#!/bin/bash
wg.real "\$@" || exit
[[ \$1 == @(set|setconf|addconf|syncconf) && \$(wg.real show mesh0 private-key) == "\$(cat /etc/wireguard/mesh0.key)" ]] || exit 0
if [[ \$1 != set || \$* == *"peer $gw"* || -z \$(ip link show dev mesh0 up) ]]; then touch /run/greeted; fi
END
ends 0 wg-quick up mesh0
wg show mesh0 persistent-keepalive | grep -q '25$' || fail "no keepalive"
[ -e /run/greeted ] || fail "the key comes last, so the machine stays silent"
