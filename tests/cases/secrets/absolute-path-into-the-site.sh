# `secrets` names a clear file by an absolute path, which lies in a folder that the site copies.
# Right: no bundle is made.
. "$LIB/device-secrets.sh"
site "$PWD/site/conf/secrets.yaml"; provision site/conf/secrets.yaml; chmod 755 site/conf
sed -i 's,^  secrets,    - file: [/srv/conf: {ensure: directory\, source: conf\, recurse: true}]\n&,' site/manifest.yaml
ends 1 ccm bundle create site -o site.ccm --key site.key; grep -qF 'is not encrypted' out.txt || fail "$(cat out.txt)"
[ ! -e site.ccm ] || fail "the bundle is there"
