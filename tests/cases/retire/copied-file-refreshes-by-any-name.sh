# A file and a link leave a root overlay. Commands have followed them by path, by folder, by the copy and by its alias.
# Right: each runs once, also the one whose subscription has left with the file. The command for another folder does not.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app.d/a; put overlay/etc/app.d/b; point overlay/etc/links/c /run/c; put overlay/etc/links/d; put overlay/etc/other/e
follower() { echo "- exec: [$1: {provider: shell, command: echo x >>/srv/$1.log, refreshonly: true, subscribe: [$2]}]"; }
site() {
    revision <<END; applies
- file: [/: {ensure: directory, source: overlay, recurse: true, alias: overlay}]
$(follower path "$1"; follower folder file#/etc/links; follower copy file#/; follower alias file#overlay; follower other file#/etc/other)
END
}
site file#/etc/app.d/b; rm /srv/*.log
rm overlay/etc/app.d/b overlay/etc/links/c; site ''
for name in path folder copy alias; do has_text /srv/$name.log x; done
gone /srv/other.log /etc/app.d/b /etc/links/c; stable
