# A machine with 8 MiB of available memory has a large RAM disk at /tmp.
# Right: 5 MiB are unpacked there, and 7 MiB on the disk, unless TMPDIR says otherwise. A tiny site never wears the flash.
. "$LIB/packing.sh"
mkdir site; manifest site/manifest.yaml <<<'- exec: ["pwd >/srv/place": {provider: shell}]'
ram_disk /tmp size=100m; available_memory 8192
# unpacks SIZE PLACE
unpacks() {
    yes | head -c "$1" >site/large
    for name in site.tar site.tgz; do
        tar caf $name site; applies $name
        grep -q "^$2/ccm-" /srv/place || fail "$name of $1 is unpacked in $(cat /srv/place)"
    done
    nothing_unpacked
}
unpacks 5M /tmp
unpacks 7M /var/tmp
TMPDIR=/tmp unpacks 7M /tmp
available_memory 0; unpacks 100K /tmp
# Without a disk, RAM is still used.
available_memory 8192; ram_disk /srv mode=755; ram_disk /mnt mode=755
cp -r site /mnt/ && cd /mnt || fail "setup: no copy"
quietly mount -o remount,bind,ro /
unpacks 7M /tmp
