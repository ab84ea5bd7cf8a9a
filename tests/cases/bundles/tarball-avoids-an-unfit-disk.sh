# A site of 7 MiB fits into /tmp, but would take most of the memory. /var/tmp is `noexec`, or small, or gets a mount.
# Right: the site's script runs, its copy finds room, and no file stays below the mount.
# Tier: slow
. "$LIB/packing.sh"
mkdir site; head -c 7M /dev/urandom >site/large
printf '#!/bin/sh\ntouch /srv/ran\n' | install /dev/stdin site/script
# carries RESOURCE: site.tgz has this resource.
carries() { manifest site/manifest.yaml <<<"- $1"; tar czf site.tgz -C site .; }
ram_disk /tmp size=64m; mount -o remount,noexec /run; available_memory 8192

carries 'exec: [mount -t tmpfs none /var/tmp: {}]'
applies site.tgz; quietly umount /var/tmp
has_text <(find /var/tmp -path '*/ccm-unpacked-*' -type f) ''

quietly mount --bind /var/tmp /var/tmp; quietly mount -o remount,bind,noexec /var/tmp
carries 'exec: [./script: {}]'
applies site.tgz; [ -e /srv/ran ] || fail "the script has not run"
quietly umount /var/tmp

# An overlay with a hidden upper layer looks like a disk.
mkdir upper lower; ram_disk upper size=10m; mkdir upper/{files,work}
quietly mount -t overlay -o "lowerdir=$PWD/lower,upperdir=$PWD/upper/files,workdir=$PWD/upper/work" none /var
quietly umount -l upper; mkdir -m 1777 /var/tmp; mkdir /var/lib
carries 'file: [/var/large: {ensure: present, source: large}]'
applies site.tgz; cmp site/large /var/large || fail "the copy differs"
nothing_unpacked
