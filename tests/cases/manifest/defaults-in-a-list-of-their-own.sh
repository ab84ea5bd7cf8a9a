# `defaults` with `ensure: absent` are alone in their list, so the next list would create what was to be removed.
# Right: the check fails and the run stops, also in a role. Without a later list of that type, both only warn.
# Defaults beside a resource get no warning.
. "$LIB/slips.sh"
printf '%s\n' '- group: [defaults: {ensure: absent}]' '- group: [guests: {}]' | manifest role.yaml
manifest <<<'- apply: [role.yaml: {}]'; echo '  strict: true' >>m.yaml
for file in role.yaml m.yaml; do stop 'their own list' $file; done
exits 2 getent group guests || fail "the group is created"
manifest role.yaml <<<'- group: [defaults: {ensure: absent}]'
for file in role.yaml m.yaml; do warning 'their own list' $file; done
quietly groupadd guests
manifest role.yaml <<<'- group: [defaults: {ensure: absent}, guests: {}]'
applies; exits 1 grep 'their own list' out.txt || fail "a warning for a right list"
exits 2 getent group guests || fail "the group stays"
