# The machine that signs also has the file that `secrets` names by an absolute path.
# Right: no bundle carries that file.
. "$LIB/device-secrets.sh"
site /etc/ccm/secrets.yaml; provision /etc/ccm/secrets.yaml
ends 0 ccm bundle create site -o site.ccm --key site.key; grep -qF "is not packed" out.txt || fail "no warning: $(cat out.txt)"
rm /etc/ccm/secrets.yaml
ends 1 ccm apply site.ccm
[ ! -e /srv/camera.conf ] || fail "the bundle has brought the secrets"
