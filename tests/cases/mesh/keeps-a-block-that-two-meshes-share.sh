# Two meshes have one block, and one of them drops it.
# Right: it stays until the other drops it too, unless it has only the content of the mesh that drops it.
. "$LIB/retire.sh"
mkdir -p modules/a
says() { echo "facts: {text: {path: /srv/a, shared: true, template: \"$1\\n\"}}" >modules/a/module.yaml; }
follows() { echo "machines: {gw: {address: 192.0.2.1, modules: [$2]}}" >"$1"; ends 0 ccm mesh apply --node gw --mesh "$1"; }

says shared; follows one.yaml a; follows two.yaml a
follows two.yaml ''; quietly grep -q shared /srv/a; reports WARN /srv/a 'still has it'
follows one.yaml ''; has_text /srv/a ''

follows one.yaml a; says own; follows two.yaml a
follows two.yaml ''; has_text /srv/a ''
