# Adds a user of a directory service to a local group, with `user`. Other accounts repeat a name or number of the directory.
# Right: each resource fails, also in a dry run, and no account file changes. The name of the slip allows it, and so does `--root`.
# Tier: slow
. "$LIB/directory-service.sh"
directory_account 5001; useradd app; before=$(cat /etc/passwd /etc/group)
for resource in 'user: [member: {groups: [adm]}]' 'user: [team: {}]' 'user: [new: {uid: 5001}]' 'user: [app: {uid: 5001}]' 'group: [team: {}]' 'group: [new: {gid: 5001}]'; do
    manifest <<<"- $resource"
    refuses 4 '[directory-account]' --noop m.yaml; refuses 4 '[directory-account]'
done
has_text <(cat /etc/passwd /etc/group) "$before"
manifest <<<'- user: [member: {}]'
mkdir -p image/etc; cp /etc/nsswitch.conf image/etc; applies --root image m.yaml
manifest <<<'- user: [member: {allow_warnings: [directory-account]}]'
applies; stable; has_text <(grep -c ^member: /etc/passwd) 1
