# The sources of a copied directory and of a scaffold lose a file. Roles move, and the revisions come as tarballs and bundles.
# Right: the lost file is named unless `purge` removes it, and where a resource is written does not matter.
# Tier: slow
. "$LIB/since.sh"
mkdir -p {old,new}/tree/sub; touch {old,new}/tree/sub/kept old/tree/sub/lost
tree() { echo "file: {name: /srv/t, ensure: directory, recurse: true, source: tree, $1}"; }
scaffold() { echo "scaffold: {name: /srv/t, source: tree, ensure: ${2:-present}, $1}"; }
drops "$(tree)" "$(tree)" file#/srv/t; says '/srv/t/sub/lost is no longer managed'
drops "$(tree)" "$(tree 'purge: true')"
drops "$(tree)" "$(tree 'purge: true, keep: [l*]')" file#/srv/t
drops "$(tree)" "$(tree 'purge: true'), file: {name: /srv/t/sub, ensure: directory}" file#/srv/t
drops "$(scaffold)" "$(scaffold)" scaffold#/srv/t; says '/srv/t/sub/lost is no longer managed'
drops "$(scaffold)" "$(scaffold 'purge: true')"
drops "$(scaffold), file: {name: /srv/t/own, ensure: present}" "$(scaffold '' absent)" file#/srv/t/own
drops 'cron: {name: a, schedule: "@daily", command: /bin/true}' 'file: {name: /etc/cron.d, ensure: directory, recurse: true, source: tree, purge: true}'
drops "$(tree | sed 's,/srv/t,/,')" "$(tree | sed 's,/srv/t,/,')" file#/; says ' /sub/lost is'

mkdir -p old/web new/roles/www
printf '%s\n' 'data: {site: a}' 'ccm:' '  resources: [file: {name: "/srv/{{ Data.site }}", ensure: present}, package: {name: nginx, ensure: present}]' |
    tee old/web/manifest.yaml >new/roles/www/manifest.yaml
both='apply: {name: web}, apply: {name: web, alias: second, data: {site: b}}'
drops "$both" 'apply: {name: roles/www, each: [b, a], alias: "{{ Item }}", data: {site: "{{ Item }}"}}'
drops "$both" '' file#/srv/a package#nginx file#/srv/b
jq -e '.dropped[0] | .file == "old/web/manifest.yaml" and .line == 3' out.json >/dev/null || fail "the place is $(jq -c .dropped out.json)"
drops 'apply: {name: web, noop: true}' ''
drops "$both" 'apply: {name: roles/www}' file#/srv/b

for side in old new; do
    cp $side/m.yaml $side/manifest.yaml; tar czf $side.tgz -C $side .
done
quietly ccm bundle keygen -s key -p key.pub
for side in old new; do quietly ccm bundle create --key key --name site -o $side.ccm $side; done
mkdir -p /etc/choria/ccm/keys; cp key.pub /etc/choria/ccm/keys/
for sides in 'old new' 'old.tgz new' 'old new.tgz' 'old.ccm new.ccm' 'old.ccm new.tgz'; do
    read -r old new <<<"$sides"
    ccm check --json --since "$old" "$new" >out.json 2>err.txt || fail "$sides: exit $?: $(cat out.json err.txt)"
    has_dropped file#/srv/b
done
ends 1 ccm check --since old new new.tgz
grep -q 'only one new manifest' out.txt || fail "several manifests: $(cat out.txt)"

# A mistake of the old revision is not one of the new.
echo 'ccm: [' >old/m.yaml
compares; has_dropped no list
jq -e 'any(.not_checked[]; .message | contains("old/m.yaml"))' out.json >/dev/null || fail "the broken revision is not named"
drops 'file: {name: /srv/a, ensure: present, source: missing}' '' file#/srv/a
