# One run backs up more than the 16 MiB that the backups hold.
# Right: all backups of the run stay until a later run needs the room.
for name in a b c; do yes $name | head -c 9M >/srv/$name; done
copies() { sha256sum "$@" | cut -c1-64 | sort; }
first=$(copies /srv/a /srv/b) second=$(copies /srv/c)
manifest <<'END'
- file:
    - /srv/a: {ensure: absent, backup: true}
    - /srv/b: {ensure: absent, backup: true}
END
applies
[ "$(ls /var/lib/ccm/backups)" = "$first" ] || fail "a backup of the run is gone"
ends 0 ccm ensure file /srv/c absent --backup
[ "$(ls /var/lib/ccm/backups)" = "$second" ] || fail "the old backups stay"
