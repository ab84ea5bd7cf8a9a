# A copy writes one own file, and then fails at another. The next run finishes it. Later the overlay drops both.
# Right: both are retired, since nobody has edited them.
. "$LIB/overlay-revisions.sh"
put overlay/srv/a one; put overlay/srv/z/b one; put overlay/srv/rest; revision <<<"$copy"; applies
put overlay/srv/a two; put overlay/srv/z/b two
mount --bind -o ro /srv/z /srv/z; refuses 4 /srv/z; has_text /srv/a two; umount /srv/z
applies; rm -r overlay/srv/{a,z}; applies; gone /srv/a /srv/z/b
