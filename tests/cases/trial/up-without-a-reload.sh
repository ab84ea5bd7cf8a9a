# A trial changes the Wi-Fi key in a profile of NetworkManager, and runs `nmcli connection up`.
# NetworkManager connects with the profile that it has in memory, so a wrong key only shows at the next boot.
# Right: the trial connects with the new key, and its undo with the old one.
. "$LIB/network-manager.sh"
board; new_key 'nmcli connection up home'
in_use psk=other-key || fail "the trial has tested the old key"
ends 0 ccm undo; in_use psk=right-key || fail "the undo leaves the new key in use"
