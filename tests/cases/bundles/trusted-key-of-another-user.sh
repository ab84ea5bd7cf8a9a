# One of two keys in the folder of trusted keys belongs to another user.
# Right: a bundle that only this key verifies is refused, and the error names the file.
keys=/etc/choria/ccm/keys; mkdir -p $keys site
for name in fleet other; do quietly ccm bundle keygen -s $name.key -p $keys/$name.pub; done
chown nobody $keys/other.pub
manifest site/manifest.yaml <<<'- file: {name: /srv/revision, ensure: present, content: other}'
ends 0 ccm bundle create site -o site.ccm --key other.key
refuses 1 other.pub site.ccm
[ ! -e /srv/revision ] || fail "the bundle was applied"
