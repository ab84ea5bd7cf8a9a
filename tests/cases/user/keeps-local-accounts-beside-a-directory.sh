# On a machine with a directory service, adds a local user, and puts a user of the directory into a local group.
# Right: both work, and the directory's account stays as it is.
# Tier: slow
. "$LIB/directory-service.sh"
directory_account 5001; before=$(getent passwd member)
manifest <<'END'
- user: [app: {system: true}]
- group: [adm: {members: [member]}]
- file: [/srv/share: {ensure: directory, owner: "5001"}]
END
applies; stable
id app >/dev/null && id -nG member | grep -qw adm || fail "an account or a membership is missing"
[ "$(getent passwd member)" = "$before" ] || fail "the account has changed"
