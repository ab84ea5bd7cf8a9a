# The only administrator applies, through sudo, a revision that has lost her group. She can still log in.
# Right: that retirement fails, and she stays in the group.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; key=$(public_key ann)
revision <<<"- user: [ann: {groups: [sudo], authorized_keys: [$key]}]"; applies
revision <<<"- user: [ann: {authorized_keys: [$key]}]"
ends 4 runuser -u ann -- sudo /usr/local/bin/ccm apply /case/m.yaml
reports user#ann 'who runs ccm'; has_sudo ann
