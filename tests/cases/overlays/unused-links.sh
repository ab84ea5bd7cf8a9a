# The user packs a whole repository. It has symlinks that no resource reads, and a command starts a program through one.
# Right: the site is applied, without a warning.
. "$LIB/overlay.sh"
ln -s ../README.md site/README.md; ln -s loop site/loop; ln -s "$(command -v touch)" site/touch
also 'exec: [./touch /srv/ran: {creates: /srv/ran}]'
for road in tarball bundle ssh; do
    rm -rf /out /srv/ran; arrives $road; same_tree
    [ -e /srv/ran ] && exits 1 grep -iE 'warn' out.txt || fail "$road: $(cat out.txt)"
done
