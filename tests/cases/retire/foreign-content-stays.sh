# A site drops a job that has failed, a job that an administrator has replaced, and a file whose symlink now leads elsewhere.
# Right: what the site has not written stays. Its own job goes, also from a file that has got another line.
. "$LIB/retire.sh"
theirs='3 3 * * * root /usr/local/bin/theirs'
job() { echo "- cron: [$1: {command: /bin/true, schedule: '@daily', user: ${2:-root}}]"; }
echo "$theirs" >/etc/cron.d/failed
job failed missing | revision; exits 4 ccm apply m.yaml >out.txt 2>&1
ln -s ours /srv/link; ln -s behind /srv/same
revision <<END; applies
$(job replaced; job extended; job plain)
- file: [/srv/link: {content: x, follow: true}, /srv/same: {content: x, follow: true}]
END
has_text /etc/cron.d/failed "$theirs"

echo "$theirs" >/etc/cron.d/replaced; echo "$theirs" >>/etc/cron.d/extended
printf x >/srv/theirs; ln -sfn theirs /srv/link
files mark | revision; applies
has_text /etc/cron.d/replaced "$theirs"; reports cron#replaced 'was edited'
there /srv/theirs; reports file#/srv/link 'was edited'
gone /etc/cron.d/plain /srv/behind
[ "$(grep -v '^#' /etc/cron.d/extended)" = "$theirs" ] || fail "the shared file has: $(cat /etc/cron.d/extended)"
