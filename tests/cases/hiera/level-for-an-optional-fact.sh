# Only some machines have the fact `role`, which names a level.
# Right: the warning without a default advises one. With the default '', a strict run works on each machine.
. "$LIB/levels.sh"
data='size: small'
level() {
    writes 'content: "{{ Data.size }}"'
    printf '%s\n' "hierarchy: {order: [\"role:{{ $1 }}\"]}" 'overrides: {"role:db": {size: large}}' >>m.yaml
}
level Facts.role; echo '{"role": "db"}' >db.json; echo '{"rack": 1}' >plain.json
is plain "write lookup('facts.role', '')" --facts plain.json
for optional in "lookup('facts.role', '')" "Facts.role ?? ''"; do
    level "$optional"
    ends 0 ccm check --facts db.json --facts plain.json m.yaml
    is silent ''; wrote small
    is silent '' --facts db.json; wrote large
done
level "Facts.rol ?? ''"; is check 'did you mean Facts.role' --facts db.json
