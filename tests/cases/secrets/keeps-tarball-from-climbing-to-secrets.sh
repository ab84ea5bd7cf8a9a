# A tarball names its secrets by a relative path that leaves it.
# Right: it is refused, since that path would depend on where ccm unpacks.
. "$LIB/device-secrets.sh"
site ../../../../../../../../etc/ccm/secrets.yaml; provision /etc/ccm/secrets.yaml
tar czf site.tgz site
refuses 1 'outside the files that came with the manifest' site.tgz
[ ! -e /srv/motd ] || fail "something has changed"
