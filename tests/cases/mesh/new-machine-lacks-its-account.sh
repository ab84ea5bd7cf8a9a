# A module writes into the home of an account that only the machine's own manifest creates.
# Right: the error names the remedy, which works. A manifest without a mesh gets no such advice.
mkdir -p modules/{keys,users}
echo 'facts: {keys: {path: "~/.ssh/keys", template: key}}' >modules/keys/module.yaml
echo 'resources: [user: {name: ops, ensure: present}]' >modules/users/module.yaml
manifest <<<'- user: {name: ops, ensure: present}'
echo 'machines: {nas: {address: 10.20.0.2, account: ops, manifest: m.yaml, modules: [keys]}}' >mesh.yaml
ends 4 ccm mesh apply --node nas
grep -q 'unknown user ops.*create the account in an earlier module' out.txt || fail "no remedy: $(cat out.txt)"

sed -i 's/\[keys/[users, keys/; s/ops/ann/' mesh.yaml modules/users/module.yaml
for flag in --noop --diff; do ends 0 ccm mesh apply --node nas $flag; done
has_text ~ann/.ssh/keys key

manifest <<<'- file: {name: ~bob/keys, ensure: present}'
refuses 4 'unknown user bob'; exits 1 grep module out.txt || fail "advice without a mesh"
