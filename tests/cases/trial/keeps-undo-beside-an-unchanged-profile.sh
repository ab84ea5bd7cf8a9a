# A trial changes another file, and activates a profile in /etc/netplan that it has not changed.
# Right: the undo does not connect again.
. "$LIB/network-manager.sh"
netplan_board
manifest <<<$'- file: [/etc/motd: {content: new}]\n- exec: [nmcli connection up home: {undo: "true"}]'
applies m.yaml --confirm-within 10m; ends 0 ccm undo
[ "$(wc -l </run/nm/activations)" = 1 ] || fail "the undo has connected again"
