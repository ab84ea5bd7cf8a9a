# A manifest switches passwords off, but a file of the image comes first and switches them on.
# Right: the run fails, and names that file. Once the manifest removes it, sshd refuses passwords.
. "$LIB/first-change.sh"
need sshd ssh-keygen; mkdir -p /run/sshd /etc/ssh/sshd_config.d; ssh-keygen -A >/dev/null
echo 'Include /etc/ssh/sshd_config.d/*.conf' >/etc/ssh/sshd_config
echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-image.conf
site <<<'- file: [/etc/ssh/sshd_config.d/90-site.conf: {content: "PasswordAuthentication no\n"}]'
refuses 4 50-image.conf
site <<'END'
- file: [/etc/ssh/sshd_config.d/90-site.conf: {content: "PasswordAuthentication no\n"}]
- file: [/etc/ssh/sshd_config.d/50-image.conf: {ensure: absent}]
END
applies; "$(command -v sshd)" -T | grep -qix 'passwordauthentication no' || fail "sshd takes passwords"
