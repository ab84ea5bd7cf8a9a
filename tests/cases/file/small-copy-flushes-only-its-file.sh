# One file of a copied folder changes, on a disk where other programs write a lot.
# Right: ccm flushes that file, and does not wait for the whole file system.
. "$LIB/copies.sh"
fill_tree www 5 20 old
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
applies; echo new >www/d1/f1; flushes 4 m.yaml
diff -r www /srv/www || fail "wrong copy"
! grep -qE ' sync(fs)?\(' calls || fail "the whole file system was flushed"
