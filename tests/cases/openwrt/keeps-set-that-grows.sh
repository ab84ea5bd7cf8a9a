# The user adds an address to a set, and reloads the firewall. A package has put another address into that set.
# Right: both stay, and there is no warning.
. "$LIB/gateway.sh"
booted_router; firewall4
admins 192.0.2.77 </dev/null; applies; unwarned; echo 192.0.2.200 >>/run/used/set
admins '192.0.2.78, 192.0.2.77' </dev/null; applies; unwarned
is_let_in 192.0.2.78 && is_let_in 192.0.2.200 || fail "the set is $(xargs </run/used/set)"
