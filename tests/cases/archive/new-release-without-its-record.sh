# A stick brings release 2 under the old name. ccm's record is lost, or describes the other slot of a device that has fallen back.
# Right: it is unpacked, since the stored archive differs.
. "$LIB/releases.sh"
mkdir -p site /slot/{a,b}
manifest site/manifest.yaml <<<'- archive: [/opt/app.tgz: {url: app.tgz, extract_parent: /opt, creates: /opt/app/run}]'
boots() { umount /opt 2>/dev/null; quietly mount --bind "/slot/$1" /opt; applies site; stable site; }
release one; boots a
release two; boots b
boots a; has_text /opt/app/run two
rm -r /var/lib/ccm
release three; boots a; has_text /opt/app/run three
