# A tarball makes /dev/shm noexec, as guides for hardening advise. Then it runs one of its scripts.
# Right: the script runs. /tmp is on a disk, and has room.
. "$LIB/ext4.sh"
one_disk; mkdir site; printf '#!/bin/sh\necho done >/srv/mark\n' >site/setup; chmod +x site/setup
printf '%s\n' '- exec: ["mount -o remount,noexec /dev/shm": {}]' '- exec: [./setup: {}]' | manifest site/manifest.yaml
tar czf site.tgz site; applies site.tgz; [ -s /srv/mark ] || fail "the script has not run"
