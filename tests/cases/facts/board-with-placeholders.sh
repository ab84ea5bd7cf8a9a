# A PC's maker has left placeholders in the product's fields of DMI.
# Right: the facts come from the mainboard's fields. If these are placeholders too, the fact stays, since manifests may print it.
. "$LIB/dmi.sh"
is() { [ "$(for fact in model serial; do ccm facts host.board.$fact; done | xargs -d '\n')" = "\"$1\" \"$2\"" ] || fail "the board is $(ccm facts host.board)"; }
dmi 'System Product Name' 'PRIME B450M-A' 'System Serial Number' 180000000000017; is 'PRIME B450M-A' 180000000000017
dmi 'To be filled by O.E.M.' J4105-ITX 'To Be Filled By O.E.M.' 'To be filled by O.E.M.'; is J4105-ITX 'To Be Filled By O.E.M.'
dmi 'Default string' 'Default string' 0123456789 ''; is 'Default string' 0123456789
dmi 'System x3650 M4' 00Y8457 0123456A Y010000001; is 'System x3650 M4' 0123456A
