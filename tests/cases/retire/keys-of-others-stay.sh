# Accounts are closed whose files of keys also serve root, or another site.
# Right: the keys that the site has given go, and those of the others stay.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; public_key own >~/.ssh/authorized_keys; both=$(public_key both)
root="root: {authorized_keys: [$both]}"
revision <<<"- user: [$root, svc: {home: /root, create_home: false, system: true}, $(admin bob), $(admin eve)]"; applies
SITE=other TO=other.yaml revision <<END
- file: [/home/bob/.ssh/authorized_keys: {into: block, content: $(public_key block)}]
- line: [/home/bob/.ssh/authorized_keys: {line: $(public_key line)}]
- file: [/home/eve/.ssh/authorized_keys2: {content: $(public_key whole), owner: eve}]
END
applies other.yaml
revision <<<"- user: [$root]"; applies; reports 'keys of svc stay in /root/.ssh/authorized_keys'
lets_in root own; lets_in root both
keeps_out bob; lets_in bob block; lets_in bob line; keeps_out eve; lets_in eve whole
