# A boot script decrypts the secrets into /run with a tool of the firmware, and applies a tarball that names them there.
# Right: the run is as that of a folder. While the file is missing, nothing changes.
. "$LIB/device-secrets.sh"
site /run/site/secrets.yaml; tar czf site.tgz site
refuses 1 /run/site/secrets.yaml site.tgz
[ ! -e /srv/motd ] || fail "a run without its secrets has changed something"
provision /run/site/secrets.yaml
applies site.tgz; has_token
