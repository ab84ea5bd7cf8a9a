# A file of data has a misspelt or misplaced key, so the default of a role wins.
# Right: each is reported. Anchors, and the keys of other roles and manifests, are not.
. "$LIB/slips.sh"
mkdir -p roles/lan roles/wan
for role in lan wan; do
    manifest roles/$role/manifest.yaml <<<"- file: [/srv/$role: {ensure: present, content: '{{ Data.${role}_address }}'}]"
    echo "data: {${role}_address: none}" >>roles/$role/manifest.yaml
done
manifest <<<'- apply: ["roles/{{ Item }}": {each: [lan, wan]}]'
with() { printf '%b\n' "$1" >vars.yaml; "${@:2}" --hiera vars.yaml m.yaml; }
with 'hierarchy: {merg: deep, order: [a]}' stop 'did you mean merge'
with 'hierarchy: {merge: , order: [a]}' mistake 'merge has no value'
with 'data:\nlan_address: a' stop 'lan_address has no effect'
with 'data: [a]' stop 'not a map'
with 'data: {lan_adress: a}' stop 'did you mean lan_address'
with '{"data": {"lan_adress": "a"}}' stop 'did you mean lan_address'
with 'hierarchy: {order: ["stage:{ Facts.stage }}"]}' mistake 'plain text'
with 'hierarchy: {order: [common]}\noverrides: {comon: {a: 1}}' mistake 'matches no level'
with 'hierarchy: {order: [common]}\noverrides: {spare: {a: 1}}' warning 'matches no level'
with 'data: {wan_address: a, lan_address2: b, other: c}' silent
with 'anchors: {a: &a b}\nx-note: c\ndata: {lan_address: *a, vlan_address: d}' silent
chmod 600 vars.yaml
with 'data: {lan_adress: a}\nhunter2: a' stop vars.yaml:1; has vars.yaml:2; lacks hunter2; lacks lan_adress
