# A device has no age. The factory has put its secrets into a private file, which a signed bundle names by its absolute path.
# Right: the bundle is created without that file, and the run is as that of a folder. A file that others can replace is refused.
. "$LIB/device-secrets.sh"
site /etc/ccm/secrets.yaml
ends 0 ccm bundle create site -o site.ccm --key site.key
provision /etc/ccm/secrets.yaml
applies --diff site.ccm; has_token
exits 1 grep -q tok-4711 out.txt || fail "the secret is shown"
stable site.ccm
chmod 777 /etc/ccm; refuses 1 'another user can change /etc/ccm:' site.ccm
chmod 700 /etc/ccm; chown nobody /etc/ccm/secrets.yaml; refuses 1 'another user can change' site.ccm
