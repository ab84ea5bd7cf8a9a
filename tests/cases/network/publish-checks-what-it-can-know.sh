# A module uses facts and data that only its machines have; another one has a mistake, or a file that is not published.
# Right: the first is published. A mistake is shown once for all machines, and nothing is stored.
. "$DATA/../fleet/lib.sh"; server
machines a b c
runs "echo {{ Data.port }} {{ Facts.rack }} {{ lookup('data.site') }} {{ kvGet('B', 'k') }}"
ccm mesh check >out.txt 2>&1 && publish || fail "refused: $(cat out.txt)"
echo 'resources: [{flie: {name: /srv/x}}]' >modules/m/module.yaml
exits 1 ccm mesh check >out.txt 2>&1 && shows 'for a and 2 more' || fail "a misspelled type is accepted"
[ "$(grep -c '^ccm: error' out.txt)" = 1 ] || fail "$(cat out.txt)"
echo text >motd; echo 'resources: [{file: {name: /srv/x, ensure: present, source: motd}}]' >modules/m/module.yaml
ccm mesh check >out.txt 2>&1 || fail "mesh apply finds a file beside the record: $(cat out.txt)"
exits 1 publish && shows motd || fail "a manifest was published without its file"
publish --no-check && shows 'a.yaml published' || fail "$(cat out.txt)"
echo 'machines: {a: {}}' >mesh.yaml
ccm mesh check >out.txt 2>&1 && publish || fail "a machine without modules: $(cat out.txt)"
stable obj://FLEET/a
