# A machine of the record has a module and a manifest.
# Right: the module runs first, and the manifest's secrets, shared data, `strict` and `fail_on_error` hold for it.
. "$LIB/roads.sh"
cd repo || exit; mkdir -p modules/m
echo 'machines: {nas: {modules: [m], manifest: hosts/nas}}' >mesh.yaml
module() { echo "resources: [$1]" >modules/m/module.yaml; rm -f /srv/*; }
# Only the module reads `relays`, which is no misspelling of `relay`.
echo 'data: {domain: example.org, networks: [a], relays: 2}' >data/all.yaml
first='file: {name: /srv/m, alias: first, ensure: present, content: "{{ Data.relay }} {{ Data.relays }} {{ Data.token }}"}'
module "$first"
add nas <<<'- exec: [cp /srv/m /srv/copy: {refreshonly: true, subscribe: ["file#first"]}]'
ends 0 ccm mesh check; ends 0 ccm mesh apply --node nas
has_text /srv/copy 'mail.nas.example 2 lantern-4471'; has_text /srv/mail "$NAS"
ends 0 ccm mesh compose nas -o composed.yaml; stable composed.yaml
stops 'was not written by' mesh compose nas -o hosts/nas/manifest.yaml

module "$first"', file: {name: /srv/n, ensure: present, content: "{{ Data.external }}"}'
stops external mesh check; stops external mesh apply --node nas; is '' "$(ls /srv)"
echo 'data: {external: 1}' >external.yaml; ends 0 ccm mesh check --hiera external.yaml
module "exec: {name: /bin/false}, $first"; echo '  fail_on_error: true' >>hosts/nas/manifest.yaml
ends 4 ccm mesh apply --node nas; is '' "$(ls /srv)"

module "$first"; tar czf nas.tgz hosts/nas
while IFS='|' read -r entry text; do
    echo "machines: {nas: {modules: [m], $entry}}" >mesh.yaml
    stops "$text" mesh check; stops "$text" mesh apply --node nas; is '' "$(ls /srv)"
done <<'END'
manifets: hosts/nas|did you mean manifest
manifest: hosts/nsa|hosts/nsa
manifest: hosts|has no manifest.yaml
manifest: |must be one path
manifest: [hosts/nas]|must be one path
manifest: /case/repo/hosts/nas|must be one path
manifest: nas.tgz|is an archive
manifest: composed.yaml|was composed
END
