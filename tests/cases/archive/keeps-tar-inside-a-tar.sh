# An archive holds another archive, an empty file, a directory and both kinds of link.
# Right: the inner archive stays one file, and all is as with tar.
mkdir -p tree/empty; echo text >inner; tar cf tree/inner.tar inner; touch tree/nothing
ln tree/inner.tar tree/same; ln -s inner.tar tree/link
tar -C tree --format=posix -cf app.tar .
mkdir wanted; quietly tar -C wanted -xf app.tar
manifest <<<'- archive: [/srv/app.tar: {url: app.tar, extract_parent: /srv/out}]'
applies; diff -r wanted /srv/out >diff.txt 2>&1 || fail "differs from tar: $(head -1 diff.txt)"
