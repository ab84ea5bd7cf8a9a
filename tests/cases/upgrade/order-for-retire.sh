# Two devices get `retire`, as docs/upgrading.md orders it. One of them misses the revision that adds the key and deletes nothing.
# Right: the first retires the deleted file. The second keeps it silently, until it gets that revision and the newest one.
. "$LIB/retire.sh"
. "$LIB/slips.sh"
before_retire() { rm -rf /var/lib/ccm/sites /srv/*; files old kept | manifest; ends 0 ${released:-ccm} apply m.yaml; }
with_retire() { files "$@" | revision 'adopt: ["file#/srv/*"]'; applies; }

before_retire
with_retire old kept; there /srv/old
with_retire kept; gone /srv/old

before_retire
with_retire kept; there /srv/old; lacks /srv/old
with_retire old kept; with_retire kept; gone /srv/old; there /srv/kept
