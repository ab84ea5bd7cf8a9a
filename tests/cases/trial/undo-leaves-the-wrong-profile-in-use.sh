# As the manual says, a trial runs `nmcli` with `undo: "true"`. It sets a wrong address in place of DHCP, and connects.
# The undo restores the profile and loads it, but the device keeps the trial's settings, and asks for no lease.
# Right: after the undo, the old profile is in use.
. "$LIB/network-manager.sh"
board
manifest <<<'- exec: [nmcli connection modify home ipv4.method manual: {undo: "true"}, nmcli connection up home: {undo: "true"}]'
applies m.yaml --confirm-within 5m; in_use method=manual || fail "setup: the new profile is not in use"
ends 0 ccm undo; grep -qx method=auto $PROFILE || fail "the file is not restored"
in_use method=auto || fail "the device still has the settings of the trial"
