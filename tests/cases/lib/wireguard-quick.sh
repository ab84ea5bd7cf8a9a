# The machine gw of a mesh, without an init system. wg-quick starts wireguard-go if the kernel lacks WireGuard.
need wg wg-quick wireguard-go ip
mkdir -p /dev/net /etc/wireguard; mknod /dev/net/tun c 10 200
(umask 077; wg genkey >/etc/wireguard/mesh0.key)
own=$(wg pubkey </etc/wireguard/mesh0.key)

new_key() { wg genkey | wg pubkey; }
# machine NAME ADDRESS KEY [SETTINGS]: prints a line of the record.
machine() { echo "  $1: {address: \"$2\", wireguard: {public_key: \"$3\", ${4:-}}}"; }
# record LINE...: writes the record.
record() { printf '%s\n' machines: "$@" >mesh.yaml; }
# run_gw [FLAG...]: the run on gw must succeed.
run_gw() { ends 0 ccm mesh apply --node gw "$@"; }
# interface: prints the peers and the routes of mesh0, sorted.
interface() {
    { wg show mesh0 endpoints; wg show mesh0 persistent-keepalive; ip -4 route show dev mesh0; ip -6 route show dev mesh0
      wg show mesh0 allowed-ips | awk '{for (at = 2; at <= NF; at++) print $1, $at}'; } | sort
}
has_peer() { wg show mesh0 peers | grep -qxF "$1"; }
warns() { grep level=WARN out.txt | grep -qF -- "$1" || fail "no warning '$1' in: $(cat out.txt)"; }
is_quiet() { exits 1 grep level=WARN out.txt || fail "the run warns"; }
changes() { grep -qE "Changed Resources: *$1\$" out.txt || fail "not $1 changes: $(cat out.txt)"; }
# hub_record PREFIX: a record with the hub gw, whose manifest is m.yaml if that exists, and a machine behind NAT.
hub_record() {
    record "$(machine gw "${1}1" "$own" 'endpoint: "127.0.0.1:51820", listen_port: 51820, hub: true')" "$(machine boat "${1}2" "$(new_key)" 'nat: true')"
    [ ! -e m.yaml ] || sed -i 's/gw: {/&manifest: m.yaml, /' mesh.yaml
}
stop_forwarding() { echo 0 | tee /proc/sys/net/{ipv4/ip_forward,ipv6/conf/all/forwarding} >/dev/null; }
# forwards IPV4 IPV6: the kernel must have these settings.
forwards() { has_text /proc/sys/net/ipv4/ip_forward "$1"; has_text /proc/sys/net/ipv6/conf/all/forwarding "$2"; }
# read_only_etc: only /etc/wireguard stays writable.
read_only_etc() { quietly mount --bind /etc/wireguard /etc/wireguard; quietly mount --rbind /etc /etc; quietly mount -o remount,bind,ro /etc; }
