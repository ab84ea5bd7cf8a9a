# `defaults` gives each file a backup. One resource removes a folder with a file deep in it, another one with only folders.
# Right: the first fails and keeps its file, also in a dry run.
mkdir -p /srv/{full,hollow}/a/b; echo data >/srv/full/a/b/file
manifest <<<'- file: [defaults: {backup: true, ensure: absent, force: true}, /srv/hollow: {}, /srv/full: {}]'
refuses 4 'cannot save the files' --noop m.yaml; refuses 4 'cannot save the files'
has_text /srv/full/a/b/file data; [ ! -e /srv/hollow ] || fail "the empty folders stay"
