# A block of sshd_config is renamed, and its new text has a typo. Later revisions change a value with the name.
# Right: the old block stays until the new one is written, and never stands in its way.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; public_key ann >~/.ssh/authorized_keys
block() { revision <<<"- file: [/etc/ssh/sshd_config: {into: block, alias: $1, content: \"PasswordAuthentication no\\n$2\\n\", validate: /usr/sbin/sshd -t -f %}]"; }
has_setting() { /usr/sbin/sshd -T | grep -ix "$1" >/dev/null || fail "sshd lacks $1"; }
block one 'MaxAuthTries 3'; applies
block two 'MaxAuthTrys 4'; refuses 4 MaxAuthTrys; has_setting 'passwordauthentication no'
block two 'MaxAuthTries 4'; applies --noop m.yaml; applies; has_setting 'maxauthtries 4'
for tries in 5 2; do
    revision <<<"- line: [/etc/ssh/sshd_config: {line: MaxAuthTries $tries}]"
    applies --noop m.yaml; applies; has_setting "maxauthtries $tries"
done
