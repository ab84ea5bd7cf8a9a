# A site has run for years, and now gets `retire`. A later revision drops a key, a job and two files, and adopts one file.
# Right: the key, the job and the adopted file go. ccm cannot know who made the other file, so it stays and is named.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
need cron; server_without_logins
ann=$(public_key ann); bob=$(public_key bob)
all="- user: [root: {authorized_keys: [$ann, $bob]}]
- cron: [report: {schedule: '@daily', command: /bin/true}]
- file: [/usr/local/bin/report: {content: x}, /etc/report.conf: {content: x}]"
manifest <<<"$all"; applies
revision <<<"$all"; stable
revision 'adopt: ["file#/usr/local/*"]' <<<"- user: [root: {authorized_keys: [$ann]}]"; applies
lets_in root ann; keeps_out root bob
gone /etc/cron.d/report /usr/local/bin/report; there /etc/report.conf; reports file#/etc/report.conf stays

# A membership that stays is named.
groupadd wheels; useradd -G wheels pia
revision <<<"- user: [root: {authorized_keys: [$ann]}, pia: {groups: [wheels]}]"; applies
revision <<<"- user: [root: {authorized_keys: [$ann]}, pia: {}]"; applies; reports 'the group wheels of user#pia is no longer managed'
