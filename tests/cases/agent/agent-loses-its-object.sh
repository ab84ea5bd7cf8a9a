# An agent follows a.ccm, and the fleet stops signing, which removes that object.
# Right: the agent reports that at once, and not only at its next interval. Nothing of the object stays in the bucket.
. "$LIB/signed-fleet.sh"; server
runs true
echo '{manifests: [obj://FLEET/a.ccm], report: kv://FLEET_STATUS, interval: 1h}' >/etc/choria/ccm/agent.yaml
ends 0 ccm mesh publish FLEET --key fleet.key
ccm agent 2>agent.log &
within 30 status || fail "not current: $(cat out.txt agent.log)"
ends 0 ccm mesh publish FLEET --unsigned
within 20 eval 'status; grep -q "^a  *failed .*the server does not have it" out.txt' || fail "$(cat out.txt agent.log)"
ends 0 nats stream subjects OBJ_FLEET --names
! grep -q "M.$(printf a.ccm | base64)" out.txt || fail "its description is left"
