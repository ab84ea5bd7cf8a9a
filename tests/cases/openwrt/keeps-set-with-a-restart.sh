# The user removes an address from a set, and restarts the firewall or lets `fw4 reload-sets` follow the reload.
# Right: the address is gone, without a warning.
. "$LIB/gateway.sh"
booted_router; firewall4
for way in restart reload; do
    more=; [ $way = restart ] || more='- exec: [fw4 reload-sets: {refreshonly: true, subscribe: ["uci#firewall.@ipset*"]}]'
    admins '192.0.2.77, 192.0.2.78' $way <<<"$more"; applies; is_let_in 192.0.2.77 || fail "setup: the set is empty"
    admins 192.0.2.78 $way <<<"$more"; applies; unwarned
    is_let_in 192.0.2.78 && ! is_let_in 192.0.2.77 || fail "after a $way, the set is $(xargs </run/used/set)"
done
