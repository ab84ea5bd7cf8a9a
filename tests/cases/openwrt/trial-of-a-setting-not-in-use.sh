# The operator tries a new LAN address with `ccm ensure --confirm-within`, and forgets `--reload`.
# Right: ccm refuses, since nothing reloads it. Otherwise a new login confirms what was never tried. For any other file, it warns.
# Evidence: OpenWrt 22.03.4. A reload by hand is no way out: the undo then restores only the file, and the wrong address stays.
. "$LIB/openwrt.sh"
router; lan; power_on
warnings() { local count=$1 text=$2; shift 2
    ends 0 ccm ensure --confirm-within 10m "$@"
    [ "$(grep -c "$text" out.txt)" = "$count" ] || fail "$*: $(cat out.txt)"
    ends 0 ccm undo
}
ends 1 ccm ensure --confirm-within 10m uci network.lan.ipaddr --value 192.168.9.1; grep -q -- --reload out.txt || fail "$(cat out.txt)"
warnings 1 reload_config --allow-irreversible uci network.lan.ipaddr --value 192.168.9.1
warnings 0 'reloaded nothing' uci network.lan.ipaddr --value 192.168.9.1 --reload
warnings 1 'reloaded nothing' file /etc/dnsmasq.conf --content port=0
warnings 0 'reloaded nothing' user ann
