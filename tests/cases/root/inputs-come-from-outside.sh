# The user gives data, facts, .env, a pipe, a tarball, a session and a mesh, all on the running machine.
# Right: each is read there, and only the result is on the disk.
# Evidence: docs/reference/root.md
mkdir -p disk/etc site
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
has() { [ "$(cat disk/etc/$1)" = "$2" ] && [ ! -e /etc/$1 ] || fail "$1 is not '$2' on the disk: $(cat out.txt)"; }
echo 'data: {town: ulm}' >data.yaml
echo 'role: pump' >facts.yaml
echo 'FLOOR=3' >.env
manifest <<<'- file: [{/etc/inputs: {ensure: present, content: "{{ Data.town }} {{ Facts.role }} {{ Environ.FLOOR }}"}}]'
applies --root disk --hiera data.yaml --facts "$PWD/facts.yaml" m.yaml
has inputs "ulm pump 3"

echo beside >text
manifest <<<'- file: [{/etc/piped: {ensure: present, source: text}}]'
cat m.yaml | applies --root disk - || exit
has piped beside
applies --root disk <(sed 's/piped/substituted/; s/source: /content: /' m.yaml)
has substituted text

echo packed >site/text
manifest site/manifest.yaml <<<'- file: [{/etc/unpacked: {ensure: present, source: text}}]'
tar czf site.tgz -C site .
applies --root disk site.tgz
has unpacked packed

ccm session new --directory session >/dev/null
for name in one two; do
    ccm ensure --root disk --session session file /etc/$name present --source text >out.txt 2>&1
    has $name beside
done
ccm session report --session session | grep -qE 'Changed Resources: *2$' || fail "the session lacks the events"

echo pump7 >disk/etc/hostname
echo '{suffix: mesh.test, machines: {pump7: {address: 192.0.2.7, modules: [network]}}}' >mesh.yaml
ccm mesh apply --root disk >out.txt 2>&1 || fail "mesh apply: $(cat out.txt)"
grep -q pump7.mesh.test disk/etc/hosts && ! grep -q pump7 /etc/hosts || fail "the names are not on the disk"

[ -z "$(find disk -name '*.yaml' -o -name text -o -name '*.event')" ] || fail "an input was left on the disk"
for command in "apply m.yaml" "mesh apply"; do
    ccm $command --root disk --monitor-only >out.txt 2>&1
    [ $? = 1 ] && grep -q 'cannot be used together' out.txt || fail "$command --monitor-only is not refused"
done
