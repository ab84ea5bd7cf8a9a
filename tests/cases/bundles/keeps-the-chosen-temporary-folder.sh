# A user names a folder on a disk in TMPDIR, though there is room in RAM.
# Right: the site is unpacked there. Without TMPDIR, its scripts still run if RAM is noexec.
. "$LIB/ext4.sh"
one_disk; mkdir site /disks/card/chosen; printf '#!/bin/sh\npwd >/srv/place\n' >site/where; chmod +x site/where
echo '- exec: [./where: {}]' | manifest site/manifest.yaml; tar czf site.tgz site
TMPDIR=/disks/card/chosen applies site.tgz; grep -q ^/disks/card/chosen/ /srv/place || fail "it is unpacked in $(</srv/place)"
mount -o remount,noexec /dev/shm; rm /srv/place; applies site.tgz; [ -s /srv/place ] || fail "the script has not run"
