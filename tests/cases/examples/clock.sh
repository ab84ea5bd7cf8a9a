# examples/clock is applied with a server on loopback, and then with another one.
# Right: chronyd follows the server of the data.
# Tier: system
need chronyd chronyc setpriv
. "$LIB/example-roles.sh"
# The clock belongs to the whole kernel. So chronyd gets -x, and cannot get the capability either.
echo 'DAEMON_OPTS="-x"' >/etc/default/chrony
without_clock() { setpriv --bounding-set -sys_time "$@"; }
ccm() { without_clock ccm "$@"; }
follows() { chronyc -c tracking | grep -q ",$1,4,"; }
for server in 127.0.0.2 127.0.0.3; do
    without_clock chronyd -x -u root "bindaddress $server" 'allow 127.0.0.0/8' 'local stratum 3' 'cmdport 0' 'bindcmdaddress /' "pidfile /run/$server.pid"
    echo "data: {servers: [$server]}" >data.yaml
    applies --hiera data.yaml /checkout/examples/clock; stable --hiera data.yaml /checkout/examples/clock
    within 30 follows $server || fail "chronyd does not follow $server: $(chronyc -n sources)"
done
