# Two meshes arrive as tarballs on standard input, and `--manifest` chooses the machine.
# Right: neither retires the block of the other.
. "$LIB/retire.sh"
for name in a b; do
    mkdir -p modules/$name $name/hosts; echo "facts: {text: {path: /srv/$name, shared: true, template: \"of $name\\n\"}}" >modules/$name/module.yaml
    echo "machines: {gw: {address: 192.0.2.1, modules: [$name]}}" >mesh.yaml
    ccm mesh compose gw >$name/hosts/gw.yaml; tar -C $name -czf $name.tgz .
    ends 0 ccm apply - --manifest hosts/gw.yaml <$name.tgz
done
for name in a b; do quietly grep -q "of $name" /srv/$name; done
