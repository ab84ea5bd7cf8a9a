# The operator at desk pushes to the hub gw through the tunnel, and removes a laptop. Each machine has its own network namespace.
# Right: the push survives, also as a trial. The laptop then reaches nobody, unless the trial is undone.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/wireguard-quick.sh"
need busybox
# at NAME COMMAND...: runs a command on desk or laptop.
at() { nsenter -n -m -t "$(cat "$1.pid")" env -C "$PWD" "${@:2}"; }
# computer NAME ADDRESS: a machine with a link to gw, which is 192.0.2.1.
computer() {
    unshare --net --mount sh -ec "mount -t tmpfs none /run; mount -t tmpfs -o mode=700 none /etc/wireguard; echo \$\$ >$1.pid; exec sleep 9999" &
    within 5 test -s "$1.pid"
    at "$1" sh -c 'umask 077; wg genkey | tee /etc/wireguard/mesh0.key | wg pubkey' >"$1.pub"
    ip link add "$1" type veth peer name lan netns "$(cat "$1.pid")" || { echo "needs veth"; exit 77; }
    printf '%s\n' "link set $1 up" "address add 192.0.2.1 peer $2 dev $1" | ip -batch -
    printf '%s\n' 'link set lo up' 'link set lan up' "address add $2 peer 192.0.2.1 dev lan" | at "$1" ip -batch -
}
computer desk 192.0.2.2; computer laptop 192.0.2.3
gw=$(machine gw 10.20.0.1 "$own" 'endpoint: "192.0.2.1:51820", listen_port: 51820, hub: true')
desk=$(machine desk 10.20.0.2 "$(cat desk.pub)" 'nat: true')
laptop=$(machine laptop 10.20.0.3 "$(cat laptop.pub)" 'nat: true')
record "$gw" "$desk" "$laptop"; run_gw
SETUP='wg-quick up mesh0 >/dev/null 2>&1' target gw 22 'ListenAddress 10.20.0.1:22'
ln -s "$(command -v wg)" "$(command -v ip)" /opt/box/; installed
printf 'Host 10.20.0.1 192.0.2.1\n  HostKeyAlias target\n' >>~/.ssh/config
for name in desk laptop; do quietly at $name ccm mesh apply --node $name; quietly at $name wg-quick up mesh0; done
mkdir www; echo here >www/index.html; busybox httpd -p 10.20.0.1:80 -h www; at desk busybox httpd -p 10.20.0.2:80 -h www

reaches() { at "$1" timeout 3 busybox wget -qO /dev/null "http://$2/" 2>/dev/null; }
is_peer() { on gw wg show mesh0 peers | grep -qxF "$(cat "$1.pub")"; }
is_in() { within 30 reaches laptop 10.20.0.1 && within 10 reaches laptop 10.20.0.2 || fail "$1, the laptop is cut off"; }
is_out() { exits 1 is_peer laptop && never 1 reaches laptop 10.20.0.1 && never 1 reaches laptop 10.20.0.2 || fail "$1, the laptop has access"; }
push() { ends "$1" at desk ccm mesh push --only gw "${@:2}"; }
rejoins() { record "$gw" "$desk" "$laptop"; push 0; is_in "after it has joined again"; }

is_in "at first"
record "$gw" "$desk"; push 0; is_quiet; is_out "after a push"
rejoins
record "$gw" "$desk"; push 0 --confirm-within 10m; is_out "after a confirmed trial"
rejoins

# This trial fails after the change, and is undone.
manifest <<<"- file: [/srv/mark: {ensure: present, health_checks: [{command: /bin/sh -c 'wg show mesh0 peers >/opt/log/peers; exit 2'}]}]"
record "${gw/address/manifest: m.yaml, address}" "$desk"; push 4 --confirm-within 10m
has_text /opt/log/peers "$(cat desk.pub)"
is_in "after an undone trial"

# The push survives a new port, since desk follows the packets of gw.
record "${gw//51820/51821}" "$desk" "$laptop"; push 0 --confirm-within 10m
[ "$(on gw wg show mesh0 listen-port)" = 51821 ] || fail "the port is the old one"

# desk removes itself. It stays until a run comes from elsewhere.
record "${gw//51820/51821}" "$laptop"
push 0; warns 'connected from there'; is_peer desk || fail "the push has cut its own connection"
cp mesh.yaml /opt/; ends 0 on gw /opt/box/ccm mesh apply --node gw --mesh /opt/mesh.yaml
exits 1 is_peer desk || fail "the next run has not removed desk"
