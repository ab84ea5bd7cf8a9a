# `defaults` with `ensure: absent` are alone in their list, so the next list creates what was to be removed.
# Right: the check and the run warn, also in a role, and `strict` goes on. Defaults beside a resource get no warning.
printf '%s\n' '- group: [defaults: {ensure: absent}]' '- group: [guests: {}]' | manifest role.yaml
manifest <<<'- apply: [role.yaml: {}]'; echo '  strict: true' >>m.yaml
for file in role.yaml m.yaml; do
    ends 0 ccm check $file; grep -q 'their own list' out.txt || fail "the check of $file is silent"
    refuses 0 'their own list' $file
done
manifest role.yaml <<<'- group: [defaults: {ensure: absent}, guests: {}]'
applies; exits 1 grep 'their own list' out.txt || fail "a warning for a right list"
exits 2 getent group guests || fail "the group stays"
