# A command of a tarball mounts a folder and a file of the machine into the unpacked site.
# Right: the removal of the site leaves their content alone.
. "$LIB/large-overlay.sh"
mkdir -p site/mnt /srv/data; echo kept | tee /srv/data/file >/srv/single; touch site/single
printf '#!/bin/sh -e\nmount --bind /srv/data mnt\nmount --bind /srv/single single\n' >site/prepare; chmod +x site/prepare
echo '- exec: [./prepare: {}]' | manifest site/manifest.yaml; tar czf site.tgz site; applies site.tgz
grep -q ccm-unpacked /proc/mounts || fail "setup: nothing is mounted"
[ "$(cat /srv/data/file /srv/single)" = $'kept\nkept' ] || fail "a mounted file is lost"
