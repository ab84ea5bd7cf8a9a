# The machine that signs also has the file that `secrets` names by an absolute path.
# Right: no bundle carries that file, whether ccm refuses the site or leaves the file out.
. "$LIB/device-secrets.sh"
site /etc/ccm/secrets.yaml; provision /etc/ccm/secrets.yaml
ccm bundle create site -o site.ccm --key site.key >out.txt 2>&1; code=$?
[ $code = 0 ] || { [ $code = 1 ] && grep -qF 'needs a relative path' out.txt; } || fail "exit $code: $(head -1 out.txt)"
rm /etc/ccm/secrets.yaml
ends 1 ccm apply site.ccm
[ ! -e /srv/camera.conf ] || fail "the bundle has brought the secrets"
