# A file leaves the source of a copy with `purge`, and enters that resource's `keep`.
# Right: it stays, although the site has `retire`.
. "$LIB/overlay-revisions.sh"
put conf/main; put conf/local
revision <<<'- file: [/etc/app: {ensure: directory, source: conf, recurse: true, purge: true}]'; applies
rm conf/local
revision <<<'- file: [/etc/app: {ensure: directory, source: conf, recurse: true, purge: true, keep: [local]}]'; applies; there /etc/app/local
