# A copied folder gets new modes, files and symlinks, and loses others, with a journal.
# Right: few flushes. Each path is logged, and an undo restores it.
. "$LIB/copies.sh"
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true, purge: true}]'
fill_tree www 3 20 old; cp -a www /srv/www; listing /srv/www >before
chmod go= www/d1/*; rm www/d2/*; fill_tree www/d3 1 20 new; ln -s d1 www/link
flushes 30 --undoable --info m.yaml
diff <(listing www) <(listing /srv/www) || fail "wrong copy"
[ "$(grep -c 'file written.*/srv/www' out.txt)" = 20 ] || fail "the log lacks files"
ends 0 ccm undo; diff before <(listing /srv/www) || fail "not undone"
