# A role is selected from a signed bundle and below --root, and the modules of a mesh are selected without the machine's own manifest.
# Right: only the selection runs. The version of a bundle counts as applied, unless the reference was wrong, and can still be applied whole.
mkdir -p site/web /etc/choria/ccm/keys disk/{etc,srv} modules/dns
manifest site/web/manifest.yaml <<<'- file: [/srv/web: {ensure: present}]'
printf -- '- %s\n' 'apply: [web: {}]' 'file: [/srv/rest: {ensure: present}]' | manifest site/manifest.yaml
leaves() { [ "$(cd "$1" && echo *)" = "$2" ] || fail "$1 has $(ls "$1"), not $2"; rm "$1"/*; }
quietly ccm bundle keygen -s /root/site.key -p /etc/choria/ccm/keys/site.pub
for version in 1 2 3; do quietly ccm bundle create site -o $version.ccm --key /root/site.key --name site --counter $version; done
refuses 1 'matches nothing' 3.ccm --select wbe
applies 2.ccm --select web; leaves /srv web
refuses 1 'is older than version 2' 1.ccm
applies 2.ccm; leaves /srv 'rest web'

applies --root disk site --select 'file#/srv/web'; leaves disk/srv web

echo 'resources: [file: [/srv/dns: {ensure: present}]]' >modules/dns/module.yaml
echo 'machines: {nas: {modules: [dns], manifest: site}, bare: {}}' >mesh.yaml
for reference in mesh:modules 'file#/srv/dns'; do ends 0 ccm mesh apply --node nas --select "$reference"; leaves /srv dns; done
ends 0 ccm mesh apply --node nas --select web; leaves /srv web
ends 1 ccm mesh apply --node bare --select web
grep -q 'matches nothing' out.txt || fail "a machine without resources does not name the reference"
