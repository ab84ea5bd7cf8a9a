# The server is restored from a backup that is older than the machine's bundle, and the record of that time is published again.
# Right: the status and the roll-out name --counter, and with it the machine accepts the bundle.
. "$LIB/signed-fleet.sh"
server_on 4222; offer one; publishes
kill $server; wait $server; cp -a store4222 backup
server_on 4222; offer two; publishes; agent 'interval: 1h'
kill $agent $server; wait $agent $server; rm -r store4222; mv backup store4222
server_on 4222; ccm agent 2>>agent.log &
offer one; ends 1 ccm mesh publish FLEET --key fleet.key --wait 4m
shows 'a.ccm unchanged'; shows 'restored backup: resume with the highest --counter'
ends 1 ccm mesh status FLEET; shows '^a +refused .*publish it again with --counter [0-9]+'
publishes --wait 4m --counter "$(grep -oP -- '--counter \K[0-9]+' out.txt)"
has_text /srv/revision one
