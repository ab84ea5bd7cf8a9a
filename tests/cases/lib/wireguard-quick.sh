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
