# The user packs one machine with all roles: `tar czf nas.tgz hosts/nas roles`. All manifests are equally deep.
# Right: the first, that of the machine, is applied.
mkdir -p hosts/nas roles/{web,wifi}
for role in web wifi; do manifest roles/$role/manifest.yaml <<<"- file: [/srv/$role: {ensure: present, content: 'port {{ Data.port }}'}]"; done
manifest hosts/nas/manifest.yaml <<<'- apply: [../../roles/web: {data: {port: 8443}}]'
tar czf nas.tgz hosts/nas roles; rm -r hosts roles
works nas.tgz
has_text /srv/web 'port 8443'
[ ! -e /srv/wifi ] || fail "an unused role was applied"
