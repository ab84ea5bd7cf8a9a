# An archive without a checksum lacks the file of its `creates`.
# Right: each run fails, but only the first downloads it. A damaged copy or a new archive is downloaded at once.
. "$LIB/downloads.sh"
. "$LIB/traffic.sh"
web; noise app 200000; tar czf www/app.tgz app
manifest <<<"- archive: [/srv/app.tgz: {url: '$WEB/app.tgz', extract_parent: /srv, creates: /srv/tool}]"
for count in 1 0 0; do downloads $count app refuses 4 /srv/tool; done
echo damaged >/srv/app.tgz; refuses 4 /srv/tool; cmp -s www/app.tgz /srv/app.tgz || fail "the damaged copy stays"
noise tool 300000; tar czf www/app.tgz tool
applies; cmp -s tool /srv/tool || fail "the new archive is not unpacked"
downloads 0 app stable
