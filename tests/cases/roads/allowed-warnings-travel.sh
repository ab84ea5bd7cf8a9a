# A role takes the text `no` for a condition, and its machine's manifest lists files of which one is not sent. The manifest then allows both warnings.
# Right: each road shows the role's warning with its name at first, and is quiet afterwards.
# Tier: slow
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
. "$LIB/ssh.sh"
SETUP='umount /srv' target nas 2201; installed; server
mkdir repo/files; touch repo/files/{a,b}; echo b >repo/.ccmignore
manifest repo/role.yaml <<<'- file: [/srv/out: {content: "{{ jet(`[[ if Data.dns ]][[ Data.dns ]][[ end ]]`) }}"}]'
echo 'data: {dns: "no"}' >>repo/role.yaml
echo 'machines: {nas: {manifest: nas.yaml}}' >repo/mesh.yaml
site() {
    printf '%s\n' '- apply: [role.yaml: {}]' '- file: [/srv/count: {content: "{{ len(glob(`files/*`)) }}"}]' | manifest repo/nas.yaml
    printf '  allow_warnings: [%s]\n' "$1" >>repo/nas.yaml
}
names() { grep -ohE '\[(text-condition|unsent-file)\]' "$@" | sort -u | xargs; }
delivers() { echo "ccm $*" >&2; ends 0 ccm "$@"; has_text /srv/out no; rm /srv/out; }
hostname nas
echo '{manifests: [obj://FLEET/nas], report: kv://FLEET_STATUS}' >agent.yaml
for allowed in '' 'text-condition, unsent-file'; do
    site "$allowed"; shown='[text-condition] [unsent-file]'; [ -z "$allowed" ] || shown=
    delivers apply --host nas repo/nas.yaml; is "$shown" "$(names out.txt)"
    delivers mesh push --mesh repo/mesh.yaml; is "$shown" "$(names out.txt)"
    ccm bundle create repo/nas.yaml -o stick.ccm --key key >packed.txt 2>&1 || fail "no bundle"
    delivers apply stick.ccm; is "$shown" "$(names packed.txt out.txt)"
    ends 0 ccm mesh publish FLEET --mesh repo/mesh.yaml --key key; is "$shown" "$(names out.txt)"
    ccm agent --config agent.yaml >agent.log 2>&1 &
    within 30 test -e /srv/out || fail "the agent has not run"
    kill $!; wait $!; rm /srv/out; is "${shown% *}" "$(names agent.log)"
done
