# A copy of many files reaches into a second file system, and onto a file that is a bind mount, as in a container.
# Right: all files arrive, and no temporary file stays.
. "$LIB/copies.sh"
fill_tree www 3 100 new; mkdir -p /srv/www/d{1,2}; touch bound /srv/www/d1/f50
mount --bind bound /srv/www/d1/f50 && mount -t tmpfs -o mode=755 none /srv/www/d2 || fail "setup: no mounts"
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
applies; diff -r www /srv/www || fail "wrong copy"; stable
