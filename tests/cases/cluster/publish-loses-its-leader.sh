# The leader crashes while manifests are published.
# Right: every publish succeeds, and all machines get the last manifest.
. $DATA/lib.sh
admin object add FLEET --replicas 3
for name in NEAR FAR; do mkdir $name; (cd $name; mesh 10); done
sed -i 's/^  m/  far/' FAR/mesh.yaml
leads_all OBJ_FLEET
publish() { (cd $1; says "call-$2"; echo "call-$2" >said; ccm mesh publish FLEET --context $1); }
survives KILL publish
for n in $(seq 10); do
    ccm apply obj://FLEET/m$n --render | grep -qw "$(cat NEAR/said)" || fail "m$n has an old manifest"
    ccm apply obj://FLEET/far$n --render | grep -qw "$(cat FAR/said)" || fail "far$n has an old manifest"
done
