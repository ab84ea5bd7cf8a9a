# A set of the firewall loses an address: by an undo, before a run that cannot reload, and with a command as the subscriber.
# Right: each time, that address no longer gets in.
. "$LIB/gateway.sh"
booted_router; firewall4
only() { [ "$(sort -u /run/used/set | xargs)" = "$1" ] || fail "$2, the set is $(xargs </run/used/set)"; }
admins 192.0.2.77 </dev/null; applies
admins '192.0.2.77, 192.0.2.78' </dev/null; applies --undoable m.yaml; only '192.0.2.77 192.0.2.78' 'after the run'
ends 0 ccm undo; only 192.0.2.77 'after the undo'

admins 192.0.2.79 </dev/null; applies --select 'uci#*' m.yaml; applies; only 192.0.2.79 'after a late refresh'

manifest <<'END'
- uci: ["firewall.@ipset[name=admins]": {options: {entry: [192.0.2.80]}}]
- exec: [/etc/init.d/firewall reload: {refreshonly: true, subscribe: ["uci#firewall.*"]}]
END
applies --undoable m.yaml; only 192.0.2.80 'after the command'
ends 0 ccm undo; only 192.0.2.79 'after its undo'
[ ! -e /var/run/ccm-firewall ] || fail "the record stays"
