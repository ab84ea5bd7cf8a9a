# The steps of the test on a real OpenWrt: `sh -e on-openwrt.sh STEP`.
export CCM_HIERA_DATA=/etc/ccm/data.yaml
settle() { while pgrep -f 'rc.common|hotplug-call'; do sleep 2; done; }
state() { uci show; nft -s list ruleset; ip -o -4 address | awk '{ print $2, $4 }'; ls /etc/init.d /etc/rc.d; }
has_guests() {
    until ip address show br-guest | grep 192.168.3.1/; do sleep 1; done
    nft list ruleset | grep Allow-Guest-DNS
}
try() {
    ccm --version | grep reduced
    settle; state >/root/before; sync
    ccm apply --confirm-within "$1" /etc/ccm/site.yaml
    has_guests
}
is_undone() {
    while pidof ccm; do sleep 2; done
    ccm history | grep '^[0-9]' | tail -n 1 | grep undone | grep -v 'in part'
    until state | cmp /root/before -; do sleep 5; done
}
keep() {
    ccm apply /etc/ccm/site.yaml
    has_guests
    ccm apply --detailed-exitcodes /etc/ccm/site.yaml
    # The third card stands in for the radio.
    ip link set eth2 master br-guest up; settle
}
"$@"
