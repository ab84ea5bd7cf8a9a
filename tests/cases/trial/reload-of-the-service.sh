# A trial changes the Wi-Fi key in a profile of NetworkManager, and reloads the service.
# That reload reads NetworkManager.conf, but no profile. A wrong key only shows at the next boot.
# Right: the trial is refused before any change.
. "$LIB/network-manager.sh"
board; key_manifest 'service NetworkManager reload'
refuses 1 'nothing reloads' m.yaml --confirm-within 5m
grep -qx psk=right-key $PROFILE || fail "the profile has changed"
