# A machine is in several rosters, and applies a manifest that began as a composed one.
# Right: each mesh retires only its own blocks, and warns once of the others. A roster that has moved takes its blocks over.
. "$LIB/retire.sh"
for name in a b c; do
    mkdir -p modules/$name; echo "facts: {text: {path: /srv/$name, shared: true, template: \"of $name\\n\"}}" >modules/$name/module.yaml
done
# follows FILE MODULES: writes that roster, and applies it.
follows() { echo "machines: {gw: {address: 192.0.2.1, modules: [$2]}}" >"$1"; ends 0 ccm mesh apply --node gw --mesh "$1"; }
has() { for name; do grep -q "of $name" /srv/$name || fail "the block $name is gone"; done; }
is_silent() { if grep -q WARN out.txt; then fail "it warns again: $(grep WARN out.txt)"; fi; }

follows one.yaml a,c; follows two.yaml b; has a b c; reports WARN /srv/a 'another roster'
follows two.yaml b; is_silent
follows empty.yaml ''; has a b c
{ ccm mesh compose gw --mesh one.yaml | sed -n 1p; echo 'ccm: {resources: [file: [/srv/x: {content: x}]]}'; } >m.yaml
applies; has a b c
for roster in one two; do ccm mesh compose gw --mesh $roster.yaml >composed.yaml; ends 0 ccm apply - <composed.yaml; done; has a b c

follows moved.yaml a,c; follows moved.yaml a; has a b; has_text /srv/c ''
follows moved.yaml ''; has b; has_text /srv/a ''

# Two rosters on standard input, two entries for one machine, and two signers.
for name in a c; do
    echo "machines: {gw: {address: 192.0.2.1, modules: [$name]}}" >$name.yaml; ends 0 ccm mesh apply --node gw --mesh /dev/stdin <$name.yaml
done; has a c
echo 'machines: {gw: {address: 192.0.2.1, modules: [a]}, twin: {address: 192.0.2.2, modules: [c]}}' >both.yaml
for node in gw twin; do ends 0 ccm mesh apply --node $node --mesh both.yaml; done; has a c
for name in a c; do
    quietly ccm bundle keygen -s $name.key -p $name.pub; quietly ccm mesh compose --mesh $name.yaml --all -o out-$name --key $name.key
    ends 0 ccm apply --node gw --key $name.pub out-$name/gw.ccm
done; has a c

# A roster in RAM has a place.
mkdir -p /dev/shm; follows /dev/shm/mesh.yaml a,c; follows /dev/shm/mesh.yaml a; has_text /srv/c ''
