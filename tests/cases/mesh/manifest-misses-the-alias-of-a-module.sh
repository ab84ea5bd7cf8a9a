# Two modules call their files `config`, one or both with `each`. The machine's strict manifest and its role subscribe to that alias.
# Right: a change in either module refreshes both, but not the other module. A refresh that fails is repeated.
mkdir -p modules/{web,dns}
echo 'machines: {nas: {modules: [web, dns], manifest: nas.yaml}}' >mesh.yaml
reload() { echo "exec: [touch ${2-/run}/did-$1: {refreshonly: true, subscribe: ['file#config']}]"; }
with_each() { echo "resources: [file: ['/srv/{{ Item }}': {alias: config, each: [$1], ensure: present, content: x}], $(reload $1)]" >modules/$1/module.yaml; }
refreshes() { rm -f /run/did-* /srv/$1; ends 0 ccm mesh apply --node nas; has_text <(ls /run | sed -n s/did-//p | xargs) "$2"; }
echo "resources: [file: [/srv/web: {alias: config, ensure: present, content: x}], $(reload web)]" >modules/web/module.yaml
with_each dns
echo "ccm: {strict: true, resources: [$(reload nas), apply: [role.yaml: {}]]}" >nas.yaml; manifest role.yaml <<<"- $(reload role)"
ends 0 ccm mesh apply --node nas
refreshes dns 'dns nas role'; refreshes web 'nas role web'
with_each web
refreshes dns 'dns nas role'; refreshes web 'nas role web'; refreshes nothing ''

manifest nas.yaml <<<"- $(reload nas /srv/later)"
rm /srv/dns; ends 4 ccm mesh apply --node nas
mkdir /srv/later; ends 0 ccm mesh apply --node nas; has_text <(ls /srv/later) did-nas
