# A block with `replace: false` is added and removed. A purge follows skipped roles. Two modules share an alias.
# Right: the block comes and goes, the files of skipped roles go, and a module ignores the other's change.
echo other >/srv/conf
manifest <<<'- file: [/srv/conf: {ensure: present, into: block, replace: false, content: seed}]'
applies; grep -qx seed /srv/conf || fail "no block is added"
sed -i s/present/absent/ m.yaml; applies; has_text /srv/conf other

mkdir -p files /srv/app modules/{dns,web}; echo a >files/a; touch /srv/app/{plain,replaced,seed}
manifest plain.yaml <<<'- file: [/srv/app/plain: {ensure: present, content: x}, /srv/app/replaced: {ensure: present, replace: true, content: x}]'
manifest seed.yaml <<<'- file: [/srv/app/seed: {ensure: present, replace: false, content: x}]'
manifest <<'END'
- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]
- apply: [plain.yaml: {control: {if: "fileExists('/run/app')"}}, seed.yaml: {control: {if: "false"}}]
END
applies; has_text <(ls /srv/app) a

echo 'machines: {nas: {modules: [dns, web]}}' >mesh.yaml
for name in dns web; do
    cat >modules/$name/module.yaml <<END
resources:
- file: ['/srv/{{ Item }}': {alias: config, each: [$name], ensure: present, content: x}]
- exec: [touch /run/did-$name: {refreshonly: true, subscribe: ['file#config']}]
END
done
ends 0 ccm mesh apply --node nas; rm /run/did-* /srv/dns; ends 0 ccm mesh apply --node nas
has_text <(echo /run/did-*) /run/did-dns
