# Adds AllowUsers to an sshd_config that ends with a Match block, as that of each SFTP server does.
# Right: the setting holds for all users.
need sshd
mkdir -p /run/sshd; ssh-keygen -A >/dev/null
printf 'UsePAM yes\n\nMatch Group upload\n\tForceCommand internal-sftp\n' >/etc/ssh/sshd_config
echo '- line: {name: /etc/ssh/sshd_config, line: AllowUsers ann, pattern: "^#?AllowUsers "}' | manifest
applies
sshd -T -C user=nobody,host=a,addr=127.0.0.1 | grep -qix 'allowusers ann' || fail "sshd still lets all users in"
stable
