# The site of a first boot is applied as a trial, and nobody confirms it.
# Right: the old address is back in use, and the undo leaves the address that the boot has given to a link.
. "$LIB/openwrt.sh"
. "$LIB/timer.sh"
router; lan
ip link add lan type veth peer name other || { echo "needs veth"; exit 77; }
script links 21 'boot() { ip link set lan up; ip address add 192.0.2.1/24 dev lan; }'
first_boot <<'END'
- uci: [network.lan.ipaddr: {value: 192.168.7.1}]
- service: [network: {on_change: reload, subscribe: ["uci#network.*"]}]
END
sed -i 's/ccm apply/& --confirm-within 2s/' /etc/uci-defaults/99-ccm
hold_timers; power_on
grep -qx 192.168.7.1 /run/address || fail "the trial is not in effect: $(cat out.txt)"
release_timers
within 40 eval 'ccm history | grep -q " undone "' || fail "the trial is not undone"
grep -qx 192.168.1.1 /run/address && test -e /run/dhcp || fail "the old LAN is not back"
ip address show dev lan up | grep -q 192.0.2.1 || fail "the undo has taken down what the boot has brought up"
