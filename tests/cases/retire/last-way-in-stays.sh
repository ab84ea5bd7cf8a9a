# The only administrator is deleted by mistake. The next revision brings another one.
# Right: the first run fails, and leaves her login and sudo. The second closes both.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
ann=$(public_key ann); bob=$(public_key bob)
revision <<<"- user: [ann: {groups: [sudo], authorized_keys: [$ann]}]"; applies
revision <<<'- file: [/srv/mark: {content: x}]'
refuses 4 'last way in'
lets_in ann; has_sudo ann
revision <<<"- user: [bob: {groups: [sudo], authorized_keys: [$bob]}]"; applies
lets_in bob; has_sudo bob; keeps_out ann; lacks_sudo ann
