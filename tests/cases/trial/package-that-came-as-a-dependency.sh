# A manifest names a package that apt has installed as a dependency, before and after a change.
# Right: a trial succeeds, and leaves the mark alone. A plain run, or a trial that may change packages, protects it from autoremove.
need apt-mark systemctl jq
quietly apt-mark auto jq
for resources in '- package: [jq]\n- file: [/srv/out: {content: x}]' '- file: [/srv/out: {content: x}]\n- package: [jq]'; do
    printf '%b\n' "$resources" | manifest
    applies m.yaml --confirm-within 10m; has_text /srv/out x
    ends 0 ccm undo; [ "$(apt-mark showauto jq)" = jq ] || fail "the trial has changed the mark"
done
applies; [ -z "$(apt-mark showauto jq)" ] || fail "a plain run does not mark the package"
quietly apt-mark auto jq
applies m.yaml --confirm-within 10m --allow-irreversible; ends 0 ccm confirm
[ -z "$(apt-mark showauto jq)" ] || fail "a trial that may change packages does not mark the package"
