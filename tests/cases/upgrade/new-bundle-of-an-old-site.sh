# This ccm bundles sites without new keys, for machines that still have the released ccm.
# Right: a plain site has the same bytes as before, and the release applies the others too.
# Tier: system
released=${released:-ccm-released}
need $released
umask 022; mkdir -p site/tls roles/web; echo secret >site/tls/key
manifest site/manifest.yaml <<<'- file: [/srv/tls: {ensure: directory, source: tls, recurse: true}]'
manifest roles/web/manifest.yaml <<<'- file: [/srv/web: {ensure: present, content: web}]'
quietly ccm bundle keygen -s key -p key.pub
for program in ccm $released; do ends 0 $program bundle create site -o site.$program.ccm --key key --counter 1; done
cmp site.ccm.ccm site.$released.ccm || fail "the bundles differ"
accepted() { ends 0 ccm bundle create site -o site.ccm --key key; ends 0 $released apply site.ccm --key key.pub; }
chmod 600 site/tls/key; mkdir site/tls/empty
accepted; has_text /srv/tls/key secret
echo '    - apply: [../roles/web: {}]' >>site/manifest.yaml
accepted; has_text /srv/web web
