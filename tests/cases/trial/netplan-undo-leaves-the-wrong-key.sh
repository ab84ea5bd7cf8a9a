# A trial sets a wrong Wi-Fi key, with nmcli or in the file, and connects. NetworkManager keeps the profile in /etc/netplan.
# Right: the new key is tried. After the undo the old key is in use, under each name of the profile. Another profile is left alone.
. "$LIB/network-manager.sh"
modify='exec: [nmcli connection modify home wifi-sec.psk wrong-key: {undo: "true"}]'
# tries RESOURCE COMMAND
tries() {
    printf -- '- %s\n' "$1" "exec: [\"$2\": {undo: \"true\"}]" | manifest
    applies m.yaml --confirm-within 10m; in_use ' *psk: wrong-key' || fail "$2 does not use the new key"
    ends 0 ccm undo; grep -q right-key $PROFILE || fail "the file is not restored"
}
is_undone() { tries "$@"; in_use ' *psk: right-key' || fail "the wrong key is still in use after $2"; }
netplan_board
for command in 'connection up home' "con up uuid $UUID" 'device reapply wlan0'; do is_undone "$modify" "nmcli $command"; done
is_undone "line: [key: {path: $PROFILE, pattern: psk, line: '          psk: wrong-key'}]" 'nmcli connection up home'
rm $PROFILE; netplan_board 50-cloud-init.yaml
is_undone "$modify" "nmcli connection up 'netplan-wlan0-Home Net'"
: >/run/nm/activations; tries "$modify" 'nmcli connection up home-5g ifname wlan0'
[ "$(wc -l </run/nm/activations)" = 1 ] || fail "the undo has connected with another profile"
