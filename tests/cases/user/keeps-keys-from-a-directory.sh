# The data gives no key, and `only_keys` removes the last local one. sshd gets keys from a directory service.
# Right: the run succeeds.
. "$LIB/local-sshd.sh"
server
printf '%s\n' 'AuthorizedKeysCommand /usr/bin/sss_ssh_authorizedkeys' 'AuthorizedKeysCommandUser root' >/etc/ssh/sshd_config.d/20-directory.conf
manifest <<<'- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
applies; ! grep -qs ed25519 ~/.ssh/authorized_keys || fail "the key stays"
