# A bundle copies a folder with `purge`, and .ccmignore leaves a key out. The machine has a file that nothing lists.
# Right: that file goes, and the bundle lacks the ignored key.
. "$LIB/packing.sh"
mkdir -p site/conf /srv/conf; echo a >site/conf/a.conf; echo test >site/conf/tls.key; echo '*.key' >site/.ccmignore
echo only-copy >/srv/conf/tls.key; echo stray >/srv/conf/old.conf
manifest site/manifest.yaml <<<'- file: [/srv/conf: {ensure: directory, source: conf, recurse: true, purge: true}]'
packs; exits 1 grep -q tls.key members.txt || fail "the key is packed"
applies site.ccm --key key.pub; has_text /srv/conf/a.conf a
[ ! -e /srv/conf/old.conf ] || fail "the stray file stays"
