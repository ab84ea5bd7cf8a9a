# Through sudo, an administrator moves her rule to a file for her group, and drops the rule of a colleague.
# Right: both old files go, and only she has sudo.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; echo 'Defaults !fqdn' >/etc/sudoers.d/group
users="- user: [ann: {groups: [adm], authorized_keys: [$(public_key ann)]}, bob: {}]"
rule() { echo "- file: [/etc/sudoers.d/$1: {content: \"$2 ALL=(ALL) NOPASSWD: ALL\\n\", mode: \"0440\"}]"; }
{ echo "$users"; rule ann ann; rule bob bob; } | revision; applies
{ echo "$users"; rule 10-adm %adm; } | revision
ends 0 runuser -u ann -- sudo -n /usr/local/bin/ccm apply /case/m.yaml; gone /etc/sudoers.d/{ann,bob}
has_sudo ann; lacks_sudo bob
