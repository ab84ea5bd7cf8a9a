# Three modules call their files `config`: a plain file, a block, and files of `each`. A fourth has no such file.
# Right: a change refreshes the command of its own module, and that of the fourth.
echo 'machines: {nas: {modules: [web, db, dns, all]}}' >mesh.yaml
module() {
    mkdir -p "modules/$1"
    echo "resources: [$2 exec: [touch /run/did-$1: {refreshonly: true, subscribe: ['file#config']}]]" >"modules/$1/module.yaml"
}
module web 'file: {name: /srv/web, ensure: present, content: x, mode: 0640, alias: config},'
module db 'file: [/srv/db: {ensure: present, into: block, content: x, alias: config}],'
module dns 'file: [defaults: {alias: config}, "/srv/{{ Item }}": {ensure: present, content: x, each: [dns, zone]}],'
module all ''
ends 0 ccm mesh check
ends 0 ccm mesh apply --node nas
for name in web db dns; do
    rm /run/did-* /srv/$name
    for _ in 1 2; do ends 0 ccm mesh apply --node nas; done
    has_text <(echo /run/did-*) "/run/did-all /run/did-$name"
done
has_modes 640 /srv/web
exits 1 grep @ /srv/db || fail "the marker of the block has changed"
