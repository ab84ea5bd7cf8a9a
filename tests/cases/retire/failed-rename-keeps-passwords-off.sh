# A drop-in of sshd is renamed, and its new text has a typo. The next revision corrects it.
# Right: the old file stays until the new one is written, so sshd never takes passwords.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; public_key ann >~/.ssh/authorized_keys
setting() { revision <<<"- file: [/etc/ssh/sshd_config.d/$1.conf: {content: \"$2\\n\"}]"; }
is_closed() { /usr/sbin/sshd -T | grep -qix 'passwordauthentication no' || fail "sshd takes passwords"; }
setting site 'PasswordAuthentication no'; applies
setting 10-site 'PasswordAuthentication noo'; refuses 4 sshd; is_closed
setting 10-site 'PasswordAuthentication no'; applies; is_closed; gone /etc/ssh/sshd_config.d/site.conf
