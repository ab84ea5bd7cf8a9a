# A caller gives a role the networks that may connect. The role's default is every network.
# Right: the run stops before any change.
. "$LIB/one-role.sh"
role '{allow: [0.0.0.0/0]}' "{{ join(Data.allow, ' ') }}"
manifest <<<'- apply: [role: {data: {allow: [10.0.0.0/8]}}]'
refuses 1 'lists: replace'; [ ! -e /srv/out ] || fail "the file is written"
