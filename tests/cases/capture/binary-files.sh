# The user captures a folder with a picture and a zone file of bind, and names a database itself.
# Right: all three are rebuilt.
. "$LIB/capture.sh"
need python3
sql() { python3 -c 'import sqlite3, sys; print(*sqlite3.connect(sys.argv[1], isolation_level=None).execute(sys.argv[2]))' "$@"; }
card old; card new
put old/srv/app/home.db 644 'nas IN A 192.168.1.10'
printf '\211PNG\r\n\32\n\0\0\0\rIHDR' >old/srv/app/icon.png
sql old/srv/seed.sqlite3 'create table notes(text)'
captures --root old /srv/app /srv/seed.sqlite3
applies --root new site
same old/srv new/srv
