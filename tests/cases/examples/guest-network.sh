# Applies examples/guest-network to a router, and then adds a lease.
# Right: the sections are there, the key is not shown, and only the services concerned are reloaded, once.
. "$LIB/services.sh"
fake_procd
mkdir -p /etc/config
printf "config device\n\toption name 'br-lan'\n\nconfig interface 'lan'\n\toption device 'br-lan'\n" >/etc/config/network
printf "config wifi-device 'radio0'\n" >/etc/config/wireless
printf "config dhcp lan\n\toption interface\tlan\n\nconfig host\n\toption name tv\n\toption dns 1\n" >/etc/config/dhcp
printf "config zone\n\toption name\t\twan\n" >/etc/config/firewall
for name in firewall network dnsmasq; do
    script $name USE_PROCD=1 'start_service() { :; }' "stop_service() { echo stop $name >>/case/calls; }" "reload() { echo $name >>/case/calls; }"
    /etc/init.d/$name start
done
site=/checkout/examples/guest-network/manifest.yaml
has() { tr -d '\t' <"/etc/config/$1" | tr '\n' , | grep -qF "$2" || fail "$1 lacks $2: $(cat "/etc/config/$1")"; }

refuses 1 'is required' $site
echo 'data: {key: key-of-the-guests}' >key.yaml; site+=' --hiera key.yaml'
applies $site --noop --diff
! grep -q 'key-of-the-guests' out.txt && ! grep -rq guest /etc/config && [ ! -e calls ] || fail "dry run: $(cat out.txt)"
applies $site; stable $site
[ "$(xargs <calls)" = 'firewall network dnsmasq' ] || fail "calls: $(cat calls)"
has network "config device,option name 'br-guest',option type 'bridge',option bridge_empty '1',"
has network "option ipaddr '192.168.3.1'"
has wireless "option key 'key-of-the-guests',option isolate '1',"
has firewall "config zone,option name 'guest',list network 'guest',option input 'REJECT',"
has dhcp "option name tv,option dns 1,option mac '02:00:00:00:00:11',option ip '192.168.3.11',"
has dhcp "config host,option name 'printer',option mac '02:00:00:00:00:10',"

rm calls; echo 'data: {leases: {radio: {mac: "02:00:00:00:00:12", host: 12}}}' >more.yaml
applies $site --hiera more.yaml
has dhcp "option ip '192.168.3.12'"
[ "$(cat calls)" = dnsmasq ] || fail "calls after a new lease: $(cat calls)"

# The network waits for a firewall that cannot be reloaded.
rm calls; : >/etc/config/firewall; echo 'data: {ssid: Visitors}' >more.yaml
echo 'reload() { test -e /case/repaired; }' >>/etc/init.d/firewall
refuses 4 service#firewall $site --hiera more.yaml
[ ! -e calls ] || fail "reloaded without the firewall: $(cat calls)"
touch repaired; applies $site --hiera more.yaml; has_text calls network
