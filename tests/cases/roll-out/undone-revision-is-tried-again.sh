# A run fails for a reason that passes, and the agent undoes it.
# Right: the error of the roll-out says how to try again, with a key and without, and that works.
. "$LIB/signed-fleet.sh"; server
runs true
echo '{manifests: [obj://FLEET/a], report: kv://FLEET_STATUS, undo_on_failure: true}' >/etc/choria/ccm/agent.yaml
ends 0 ccm mesh publish FLEET
ccm agent 2>agent.log &
within 30 status || fail "not current: $(cat out.txt agent.log)"
needs_file() { echo "resources: [{exec: {name: /usr/bin/test -e $1, undo: /bin/true}}]" >modules/m/module.yaml; }
roll_out() { ends "$1" ccm mesh publish FLEET --wait 4m "${@:2}"; }

needs_file /srv/one; roll_out 1; shows 'a undone: '; shows 'run `ccm agent run --retry` on that machine'
touch /srv/one; ends 0 ccm agent run --retry
within 30 status || fail "not current after --retry: $(cat out.txt)"

needs_file /srv/two; roll_out 1 --key fleet.key
touch /srv/two; roll_out 1 --key fleet.key; shows 'resume with --counter [0-9]+$'
counter=$(sed -n 's/.*resume with --counter //p' out.txt)
roll_out 0 --key fleet.key --counter "$counter"; shows '1 of 1 current'
