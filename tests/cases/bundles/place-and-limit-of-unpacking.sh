# A user applies a small tarball, and one that grows a thousandfold.
# Right: the first is unpacked in /tmp, which spares the flash. The second is refused.
need zstd
mkdir site && echo '- exec: ["pwd >/srv/place": {provider: shell}]' | manifest site/manifest.yaml
tar czf site.tgz site
applies site.tgz
grep -q ^/tmp/ /srv/place || fail "unpacked in $(cat /srv/place)"
truncate -s 300M site/zeros && tar caf large.tar.zst site
refuses 1 'holds more than' large.tar.zst
