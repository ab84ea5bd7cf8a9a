# A role has seeded a file with `replace: false`. Its `control` now skips it, and an edit has broken it.
# Right: `purge` removes nothing, and warns. A broken role without such files does not hold the purge, and no role holds other sweeps.
mkdir files /srv/{app,tree}; echo a >files/a; echo precious >/srv/app/seed; touch /srv/tree/file
SKIPPED="- apply: [role.yaml: {control: {unless: \"fileExists('/srv/app')\"}}]"
PURGE='- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]'
manifest inner.yaml <<<'- file: [/srv/app/seed: {ensure: present, replace: false, content: initial}]'
for role in '- file: [/srv/app/seed: {ensure: present, replace: false, contnt: initial}]' '- apply: [inner.yaml: {'; do
    manifest role.yaml <<<"$role"
    for resources in "$SKIPPED"$'\n'"$PURGE" "$PURGE"$'\n'"$SKIPPED"; do
        manifest <<<"$resources"; applies; has_text /srv/app/seed precious; has_text /srv/app/a a
        grep WARN out.txt | grep -q 'purge removes nothing.*role.yaml' || fail "no warning: $(cat out.txt)"
    done
    ends 1 ccm check m.yaml; grep -q role.yaml: out.txt || fail "the check does not show the error"
done
manifest <<<"$SKIPPED"$'\n''- file: [/srv/tree: {ensure: directory, owner: nobody, recurse: true}]'
applies; has_text <(stat -c %U /srv/tree/file) nobody

manifest role.yaml <<<'- file: [/srv/other: {ensure: present, contnt: initial}]'
manifest <<<"$PURGE"$'\n'"$SKIPPED"; applies; has_text <(ls /srv/app) a
