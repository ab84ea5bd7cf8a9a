# During a staged roll-out for a and b, another clone publishes for c. Later the first revision is published again.
# Right: the roll-out reaches b, c keeps its fix, and going back works.
. "$LIB/signed-fleet.sh"
server; record a b c; offer one; publishes; agent 'interval: 1h'
# The first batch lasts until the clone has published.
offer two "exec: {name: gate, provider: shell, command: 'until [ -e /case/go ]; do sleep 0.1; done'}"
ccm mesh publish FLEET --key fleet.key --only a,b --batch 1 --pause 1s --wait 1h >roll-out.txt 2>&1 & roll_out=$!
within 60 grep -qsx two /srv/revision || fail "no first batch: $(tail -1 roll-out.txt)"
mkdir clone; cp -r mesh.yaml modules clone
(cd clone && offer fix && publishes --only c) || exit 1
touch go
within 60 grep -q 'b.ccm published' roll-out.txt || fail "no second batch: $(tail -1 roll-out.txt)"
rm /srv/revision
ends 0 unshare --uts sh -ec 'hostname b; exec ccm apply obj://FLEET/b.ccm --report-to kv://FLEET_STATUS'
has_text /srv/revision two
wait $roll_out || fail "$(tail -1 roll-out.txt)"
applies obj://FLEET/c.ccm --node c; has_text /srv/revision fix
offer one; publishes --only a --wait 1h; has_text /srv/revision one
