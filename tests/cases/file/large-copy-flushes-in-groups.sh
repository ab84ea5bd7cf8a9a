# A web site of 1,000 small files is copied to an SD card, and later replaced with a journal.
# Right: files are flushed in groups.
# Tier: system
. "$LIB/copies.sh"
fill_tree www 50 20 old
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
flushes 60 m.yaml; diff -r www /srv/www || fail "wrong copy"
cp -a www old; fill_tree www 50 20 new
flushes 120 --undoable m.yaml; diff -r www /srv/www || fail "wrong update"
ends 0 ccm undo; diff -r old /srv/www || fail "not undone"
