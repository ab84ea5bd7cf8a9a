# The user adds a new `Subsystem sftp` to sshd_config, and removes the old one with a later resource.
# Right: one run does both. Without the removal, the second definition is refused.
. "$LIB/local-sshd.sh"
server yes; echo 'Subsystem sftp /usr/lib/openssh/sftp-server' >>/etc/ssh/sshd_config
add='- line: [new: {path: /etc/ssh/sshd_config, line: Subsystem sftp internal-sftp}]'
manifest <<<"$add"
# OpenSSH 9.5 and later accept a second definition.
cat /etc/ssh/sshd_config - <<<'Subsystem sftp internal-sftp' >twice
/usr/sbin/sshd -t -f twice 2>/dev/null || refuses 4 'sshd rejects line'
printf '%s\n' "$add" '- line: [old: {path: /etc/ssh/sshd_config, pattern: sftp-server, ensure: absent}]' | manifest
applies; /usr/sbin/sshd -t || fail "sshd rejects the result"; stable
