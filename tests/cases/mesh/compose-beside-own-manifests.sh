# From outside a repository, the user composes all machines into it. It has a hand-written nas.yaml.
# Right: the modules beside the record are found, and ccm replaces only what it has composed.
mkdir -p repo/modules/web
echo 'machines: {gate: {modules: [web]}, nas: {modules: [web]}}' >repo/mesh.yaml
echo 'resources: [file: [/srv/web: {ensure: present, content: x}]]' >repo/modules/web/module.yaml
echo 'ccm: {}' >repo/nas.yaml
ends 1 ccm mesh compose --mesh repo/mesh.yaml --all -o repo
grep -q 'nas.yaml was not written by' out.txt || fail "$(cat out.txt)"
has_text repo/nas.yaml 'ccm: {}'
[ ! -e repo/gate.yaml ] || fail "a refused call has written gate.yaml"
for _ in 1 2; do ends 0 ccm mesh compose --mesh repo/mesh.yaml --all -o out; done
applies out/nas.yaml; has_text /srv/web x
chown nobody repo/modules
ends 1 ccm mesh check --mesh repo/mesh.yaml
grep -q 'modules is ignored' out.txt || fail "$(cat out.txt)"
