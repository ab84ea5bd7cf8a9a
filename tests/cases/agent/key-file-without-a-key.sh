# A revision without a trial adds a key, but says `content` for `source`. Other files beside the key are empty, binary or large.
# Right: they are skipped with a warning, and the old key verifies the next revision. Without a valid key, the error names the file.
. "$LIB/signed-fleet.sh"
server; offer one; publishes; agent
offer two "file: {name: $CONF/keys/new.pub, ensure: present, content: files/new.pub}"
publishes --wait 1h
: >$CONF/keys/empty.pub; printf '\xff\xfe' >$CONF/keys/binary.pub; seq 9999 >$CONF/keys/large.pub
offer three; publishes --wait 1h; has_text /srv/revision three
grep -q 'WARN.*key file is skipped.*new.pub' agent.log || fail "no warning: $(tail -n 3 agent.log)"
ends 0 ccm agent --check
[ "$(grep -c 'key file is skipped' out.txt)" = 4 ] || fail "--check: $(cat out.txt)"
kill $agent; wait $agent

mkdir site; printf 'ccm: {strict: true, resources: [{file: {name: /srv/site, ensure: present, content: x}}]}\n' >site/manifest.yaml
quietly ccm bundle create site -o site.ccm --key fleet.key
applies site.ccm; [ "$(grep -c 'key file is skipped.*new.pub' out.txt)" = 1 ] || fail "apply: $(cat out.txt)"
quietly ccm bundle keygen -s new.key -p new.pub; quietly ccm bundle create site -o new.ccm --key new.key
refuses 1 keys/new.pub new.ccm
ends 1 ccm apply --key $CONF/keys/new.pub site.ccm

echo 'max_size: 64MB' >$CONF/undo.yaml; ends 1 ccm agent --check; grep -q max_size out.txt || fail "$(cat out.txt)"
rm $CONF/undo.yaml $CONF/keys/fleet.pub
refuses 1 keys/binary.pub site.ccm; ends 1 ccm agent --check
# An agent that uses no bundle needs no key.
echo 'manifests: [/case/site/manifest.yaml]' >$CONF/agent.yaml; ends 0 ccm agent --check

# The agent may run as the user who owns these files, while a package's script checks as root.
echo 'manifests: [obj://FLEET/a.ccm]' >$CONF/agent.yaml
install -m 644 -o nobody new.pub $CONF/keys/own.pub; install -m 644 -o nobody /dev/null $CONF/undo.yaml
ends 0 ccm agent --check; shows own.pub; shows undo.yaml
