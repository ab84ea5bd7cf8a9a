# On OpenWrt, a run removes the administrator's own peer by mistake, and is undone.
# Right: that peer gets in.
. "$LIB/netifd.sh"
booted_router; has_wireguard
vpn phone laptop </dev/null; applies; admits phone laptop
vpn phone </dev/null; applies --undoable m.yaml; ends 0 ccm undo
grep -qs key-of-laptop /run/peers/wg0 || fail "the undo leaves the peer locked out"
