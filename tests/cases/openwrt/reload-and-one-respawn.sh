# A valid reload ends dnsmasq once, at once or a little later, and procd starts it again. A wrong lease ends it each time.
# Right: only the wrong lease fails the run, also if the daemon runs for a moment after its respawn.
# Tier: slow
. "$LIB/netifd.sh"
booted_router
# Each query takes the next word of /run/answers as the daemon's state.
sed -i '2i [ ! -s /run/answers ] || { [ "$(head -n 1 /run/answers)" = up ] \&\& touch /run/procd/dnsmasq/up || rm -f /run/procd/dnsmasq/up; sed -i 1d /run/answers; }' /usr/bin/ubus
echo 'reload_service() { start_service; cp /run/script /run/answers; }' >>/etc/init.d/dnsmasq
# reloads CODE ENSURE STATE...
reloads() {
    /etc/init.d/dnsmasq start; printf '%s\n' "${@:3}" >/run/script; : >/run/answers
    host=$((host + 1))
    manifest <<END
- uci: ["dhcp.@host[name=nas]": {options: {ip: 192.168.1.$host}}]
- service: [dnsmasq: {ensure: $2, on_change: reload, subscribe: ["uci#dhcp.*"]}]
END
    ends "$1" ccm apply m.yaml
}
host=10 down=$(printf 'down %.0s' {1..12})
reloads 0 running $down up
reloads 0 unmanaged up up $down up
reloads 4 running $down up up down; has 'respawning'
reloads 4 unmanaged up up $down up down; has 'respawning'

/etc/init.d/dnsmasq start; : >/run/script
manifest <<'END'
- uci: ["dhcp.@host[name=tv]": {options: {ip: 192.168.1.14}}]
- service: [dnsmasq: {on_change: reload, subscribe: ["uci#dhcp.*"]}]
END
refuses 4 'service#dnsmasq'
