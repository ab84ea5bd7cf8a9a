# A machine's manifest is its own last shared file, so that a role gets its values.
# Right: the check is quiet, and each road gives the role the machine's value, a built value and its other default.
# Tier: slow
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
. "$LIB/ssh.sh"
SETUP='umount /srv' target nas 2201; installed; server
echo 'data: {long: "{{ Data.short }}.example"}' >repo/data/all.yaml
cat >repo/hosts/nas/manifest.yaml <<'END'
data: {short: nas, port: 2222}
ccm: {strict: true, shared_data: [../../data/all.yaml, manifest.yaml], resources: [apply: [../../role.yaml: {}]]}
END
manifest repo/role.yaml <<<'- file: [/srv/out: {content: "{{ Data.long }} {{ Data.port }} {{ Data.tries }}"}]'
echo 'data: {port: 22, tries: 3}' >>repo/role.yaml
echo 'machines: {nas: {manifest: hosts/nas}}' >repo/mesh.yaml
delivers() { echo "ccm $*" >&2; ends 0 ccm "$@"; has_text /srv/out 'nas.example 2222 3'; rm /srv/out; }

ends 0 ccm check repo/hosts/nas; exits 1 grep -i warn out.txt || fail "the check warns"
ends 0 ccm mesh check --mesh repo/mesh.yaml
delivers apply --host nas repo/hosts/nas
delivers mesh push --mesh repo/mesh.yaml

hostname nas
quietly ccm bundle create repo/hosts/nas -o stick.ccm --key key
delivers apply stick.ccm
quietly ccm mesh publish FLEET --mesh repo/mesh.yaml --key key
echo '{manifests: [obj://FLEET/nas], report: kv://FLEET_STATUS}' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 &
delivers mesh publish FLEET --mesh repo/mesh.yaml --key key --wait 4m
