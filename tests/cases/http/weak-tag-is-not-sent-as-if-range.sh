# A download with a weak ETag breaks off. Later, the file changes.
# Right: both versions arrive, and the tag is never sent as If-Range.
# Evidence: RFC 9110, 13.1.5
. "$LIB/downloads.sh"
need python3
python3 "$DATA/weak-tags.py" >ranges.txt 2>web.log &
listens 8080; touch cut
manifest <<<"- file: [/srv/app: {ensure: present, source: '$WEB/app'}]"
for _ in 1 2; do noise www/app 300000; installs www/app; done
[ ! -e cut ] || fail "setup: no answer broke off"
has_text ranges.txt ''
