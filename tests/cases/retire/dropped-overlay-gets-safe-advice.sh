# A site drops a copied directory.
# Right: its files stay, and the warning does not advise removing the whole directory.
mkdir -p overlay; echo on >overlay/conf
site() { echo "ccm: {retire: {site: s}, resources: [file: [$1]]}" >m.yaml; }
site '/srv/d: {ensure: directory, source: overlay, recurse: true}'; applies
site '/srv/none: {ensure: absent}'; ends 0 ccm apply m.yaml
has_text /srv/d/conf on
grep -q 'so do the files in it' out.txt || fail "$(cat out.txt)"
