# A new user moves resources to a second file, which reads the first one's data. A default would silently replace that value.
# Right: in each language, the run stops. The message names the `data` of the `apply`, and advises no default. That advice works.
# If the slip is allowed, the message about the missing name has the same advice.
manifest <<<'- apply: { name: common.yaml }'
echo 'data: { motd: hello }' >>m.yaml
sed 's/^ccm:$/&\n  allow_warnings: [kept-from-role]/' m.yaml >allowed.yaml
# advises CODE RESOURCE: the code is that of allowed.yaml.
advises() {
    manifest common.yaml <<<"- $2"
    ends 1 ccm apply m.yaml
    grep -qE '`data` of (the|that) `apply`' out.txt && ! grep 'give a default' out.txt || fail "wrong advice for $2"
    refuses "$1" 'pass the key in the `data` of the `apply`' allowed.yaml
    ! grep 'give a default' out.txt || fail "a default is advised for $2"
}
mkdir go; echo '{{ .data.motd }}' >go/motd
echo '[[ Data.motd ]]' >motd.jet
echo 'Say {{ Data.motd }}' >motd.templ
manifest inner.yaml <<<'- file: [/srv/motd: { content: "{{ Data.motd }}" }]'

for value in Data.motd Data.motd.text "lookup('data.motd')" "template('motd.templ')"; do
    advises 4 "file: [/srv/motd: { content: \"{{ $value }}\" }]"
done
advises 1 "file: [/srv/motd: { content: \"{{ jet('motd.jet') }}\" }]"
advises 0 'file: [/srv/motd: { content: a, control: { if: Data.motd } }]'
advises 4 'scaffold: [/srv/go: { source: go, engine: go }]'
advises 4 'apply: { name: inner.yaml }'
advises 4 'file: ["/srv/{{ Item }}": { each: "{{ Data.motd }}", content: a }]'

manifest common.yaml <<<'- file: [/srv/motd: { content: "{{ Data.unknown }}" }]'
refuses 4 'give a default'

sed -i 's/common.yaml/inner.yaml, data: { motd: "{{ Data.motd }}" }/' m.yaml
applies; has_text /srv/motd hello
