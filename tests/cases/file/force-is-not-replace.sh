# A file has `force: false`, which in Ansible keeps the existing content.
# Right: a warning names `replace: false`, and `strict` accepts the manifest.
for rest in '' ', replace: false'; do
    manifest <<<"- file: [/srv/a: {ensure: present, content: a, force: false$rest}]"
    echo '  strict: true' >>m.yaml
    applies m.yaml
    exits $((${#rest} > 0)) grep -q 'does not keep' out.txt || fail "with '$rest': $(cat out.txt)"
done
