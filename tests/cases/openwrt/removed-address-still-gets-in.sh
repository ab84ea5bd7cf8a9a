# A set lists the addresses that may reach ssh from the WAN. The user removes one, and reloads the firewall as the cookbook does.
# Right: that address no longer gets in, and the other one does.
. "$LIB/gateway.sh"
booted_router; firewall4
admins '192.0.2.77, 192.0.2.78' </dev/null; applies; is_let_in 192.0.2.77 || fail "setup: the set is empty"
admins 192.0.2.78 </dev/null; applies; ! grep -q 192.0.2.77 /etc/config/firewall || fail "the address is still in the file"
! is_let_in 192.0.2.77 || fail "the removed address still gets in"
is_let_in 192.0.2.78 || fail "the other address is locked out"; stable
