# A tree gets an owner, and a later role makes a private file in it without an owner.
# Right: `ccm check` warns that the tree must come last, and fails with --deny-warnings. Then one run is enough.
manifest role.yaml <<<'- file: [/srv/app/key: {ensure: present, mode: "0600", parents: true}]'
tree='- file: [/srv/app: {ensure: directory, recurse: true, owner: nobody}]' role='- apply: [role.yaml: {}]'
printf '%s\n' "$tree" "$role" | manifest
ends 0 ccm check m.yaml
grep -q '`recurse` last' out.txt || fail "no advice: $(cat out.txt)"
ends 1 ccm check --deny-warnings m.yaml
printf '%s\n' "$role" "$tree" | manifest
ends 0 ccm check --deny-warnings m.yaml
applies; stable
