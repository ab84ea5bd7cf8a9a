# A context lists the site's own server, which is in no cluster, and then a server of a cluster elsewhere.
# Right: the first server is used, although it has no peers.
. "$LIB/signed-fleet.sh"
server; offer one; publishes
for n in 3 4; do
    server_on 422$n --name n$n --cluster_name far --cluster nats://127.0.0.1:622$n --routes nats://127.0.0.1:6223,nats://127.0.0.1:6224
done
has_peers() { (exec 3<>/dev/tcp/127.0.0.1/4223; head -1 <&3) | grep -q 127.0.0.1:4224; }
within 60 has_peers || fail "setup: no cluster"
echo '{"url": "nats://127.0.0.1:4222,nats://127.0.0.1:4223"}' >~/.config/nats/context/CCM.json
applies obj://FLEET/a.ccm; has_text /srv/revision one
