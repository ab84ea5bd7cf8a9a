# The leader crashes while manifests are published, to a bucket for each of the two contexts.
# Right: every publish succeeds, all machines get the last manifest, and the reports have replicas too.
# Tier: system
. "$LIB/nats-cluster.sh"
for name in NEAR FAR; do
    admin object add $name --replicas 3
    mkdir $name; (cd $name && mesh 10)
    leads_all OBJ_$name
done
publish() { (cd $1 || exit; says "call-$2"; echo "call-$2" >said; ccm mesh publish $1 --context $1); }
survives KILL publish
for name in NEAR FAR; do
    admin stream info KV_${name}_STATUS -j
    [ "$(jq .config.num_replicas answer.txt)" = 3 ] || fail "$name: reports have no replicas"
    for n in $(seq 10); do
        ccm apply obj://$name/m$n --render | grep -qw "$(cat $name/said)" || fail "$name: m$n has an old manifest"
    done
done
