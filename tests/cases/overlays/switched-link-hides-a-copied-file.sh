# A copy follows a symlink, which then leads to another folder with an equal file. The next revision drops that file.
# Right: the other folder's file stays.
. "$LIB/overlay-revisions.sh"
mkdir /srv/one; ln -s one /srv/current; put overlay/a; put overlay/b; put overlay/c; put /srv/two/a
revision <<<'- file: [/srv/current: {ensure: directory, source: overlay, recurse: true, follow: true}]'; applies
rm overlay/c; applies; gone /srv/one/c
ln -sfn two /srv/current; rm overlay/a; applies; there /srv/two/a
