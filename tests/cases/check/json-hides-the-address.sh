# A manifest with a mistake is in a tarball whose address has a token.
# Right: `ccm check --json` does not show the token.
need busybox jq
manifest manifest.yaml <<<'- file: [/srv/a: {ensure: present, colour: red}]'
tar czf site.tgz manifest.yaml
busybox httpd -p 127.0.0.1:8080; listens 8080
exits 1 ccm check --json 'http://127.0.0.1:8080/site.tgz?token=hunter2' >out.json || fail "the mistake is not found"
jq -e '.mistakes[0].file | contains("site.tgz")' out.json >/dev/null || fail "the file is not named: $(cat out.json)"
exits 1 grep hunter2 out.json || fail "the token is shown"
