# ann gets another number. Her home has a file of root, and links to her files elsewhere. The home of web belongs to root.
# Right: only her files in her own home follow, and an undo gives them back.
useradd -m -u 1500 ann; useradd -u 1501 -d /srv/www web; mkdir /srv/www; install -o web /dev/null /srv/www/page
install -d -o ann /srv/outside /home/ann/sub; install -o ann /dev/null /srv/outside/file; install -o ann -g daemon /dev/null /home/ann/sub/file
touch /home/ann/of-root; ln -s /srv/outside /home/ann/link; chown -h ann /home/ann/link
numbers() { stat -c %u /home/ann{,/sub/file,/link,/of-root} /srv/outside{,/file} /srv/www/page | xargs; }
manifest <<<'- user: [ann: {uid: 1600}, web: {uid: 1601}]'
before=$(numbers); applies --noop m.yaml; [ "$(numbers)" = "$before" ] || fail "the dry run has changed an owner"
applies --undoable m.yaml; [ "$(numbers)" = '1600 1600 1600 0 1500 1500 1501' ] || fail "the owners are $(numbers)"
[ "$(stat -c %G /home/ann/sub/file)" = daemon ] || fail "a group has changed"
stable; ends 0 ccm undo; [ "$(numbers)" = "$before" ] || fail "after the undo, the owners are $(numbers)"
