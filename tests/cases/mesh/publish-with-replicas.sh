# A bucket in a cluster of three gets three replicas later, and then the server that leads it crashes.
# Right: other settings of the bucket stay, and publish and status still work.
# Tier: slow
. "$LIB/mesh.sh"
echo '{"url": "nats://127.0.0.1:4221,nats://127.0.0.1:4222,nats://127.0.0.1:4223"}' >~/.config/nats/context/CCM.json
for n in 1 2 3; do
    server_on 422$n -n s$n --cluster_name c --cluster nats://127.0.0.1:622$n \
        --routes nats://127.0.0.1:6221,nats://127.0.0.1:6222,nats://127.0.0.1:6223
    pids[n]=$server
done
# Two servers are enough for a bucket without replicas, so wait until the leader has heard from the third too.
within 40 nats kv add THREE --replicas 3 --timeout 2s >/dev/null 2>&1 || fail "set-up: no three servers"
within 40 nats object add FLEET --max-bucket-size 50MB --timeout 2s >/dev/null 2>&1 || fail "set-up: no cluster"
ccm bundle keygen -s fleet.key -p fleet.pub >/dev/null
machines a b; runs true; publish --key fleet.key --replicas 3 || fail "$(cat out.txt)"
publish --key fleet.key || fail "$(cat out.txt)"
in_step() { nats stream info "$1" --json >out.txt && [ "$(grep -c '"current": true' out.txt)" = 2 ]; }
for stream in KV_FLEET_STATUS OBJ_FLEET; do within 20 in_step $stream || fail "$stream has no three replicas"; done
shows '"max_bytes": 52428800'
kill -9 "${pids[$(sed -n 's/.*"leader": "s\(.\)".*/\1/p' out.txt)]}"
runs 'true 2'; publish --key fleet.key && shows 'b.ccm published' || fail "$(cat out.txt)"
status; shows '^2 silent'
