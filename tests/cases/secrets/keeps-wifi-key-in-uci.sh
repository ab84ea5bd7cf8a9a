# The user sets the key of a Wi-Fi from `secrets`. The firmware has made that file readable for all.
# Right: the key is written.
. "$LIB/netifd.sh"
. "$LIB/secret-data.sh"
booted_router; printf "config wifi-iface 'home'\n\toption ssid 'home'\n" >/etc/config/wireless; chmod 644 /etc/config/wireless
with_secrets <<<'- uci: [wireless.home.key: {value: "{{ Data.password }}"}]'
applies; grep -q correct-horse /etc/config/wireless || fail "no key"
