# Gives a folder to a user and a group of a directory service.
# Right: the names work, as with chown.
# Tier: slow
. "$LIB/directory-service.sh"
directory_account 5001
manifest <<<'- file: [/srv/share: {ensure: directory, owner: member, group: team}]'
applies
[ "$(stat -c %u:%g /srv/share)" = 5001:5001 ] || fail "the owner is $(stat -c %u:%g /srv/share)"
stable
# A command and a job get the account too, and a new file in its home belongs to it.
need cron; usermod -aG adm member; install -d -o member -g team /home/member
manifest <<'END'
- exec: [who: {command: 'echo $(id -u) $(id -G) $USER $HOME >/srv/share/id', provider: shell, user: member, creates: /srv/share/id}]
- cron: [report: {schedule: "@daily", command: /bin/true, user: member}]
- file: [/home/member/.profile: {content: ""}]
- user: [app: {group: team}]
END
applies; stable; has_text /srv/share/id '5001 5001 4 member /net/member'
has_owner /home/member/.profile member; has_text <(id -gn app) team
