# The user names a folder, and also the database of settings in it. Two scripts there end in -wal and -journal.
# Right: the site has all three.
. "$LIB/capture.sh"
put /srv/app/archive-wal 755 true; put /srv/app/export-journal 755 true
printf 'SQLite format 3\0\20\0\377' >/srv/app/settings.db
captures /srv/app /srv/app/settings.db
diff -r /srv/app site/files/srv/app || fail "a file is left out"
