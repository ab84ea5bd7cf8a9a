# A site has 200 roles, and 2,000 keys that reach all of them, from `shared_data` or from `--hiera`.
# Right: the roles share one copy of the keys, so the run takes at most 16 MiB.
# Tier: system
. "$LIB/load.sh"
{ echo data:; for key in $(seq 2000); do echo "  key_$key: value $key"; done; } >site.yaml
for role in $(seq 200); do
    echo "{data: {port: 80}, ccm: {resources: [file: ['/srv/$role.{{ Item }}': {content: '{{ Data.key_$role }}', each: [a]}]]}}" >role-$role.yaml
    echo "- apply: {name: role-$role.yaml}"
done | manifest
small '--hiera' ccm apply --hiera site.yaml m.yaml
sed -i '1a\  shared_data: [site.yaml]' m.yaml
small 'shared_data' ccm apply m.yaml
has_text /srv/200.a 'value 200'
verdict
