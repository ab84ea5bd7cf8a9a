# The data gives no key, and `only_keys` would remove the machine's only one. sshd has the drop-in that systemd installs by itself.
# Right: the resource fails and the login still works, as without that drop-in. A command that is chained to it is another way in.
. "$LIB/local-sshd.sh"
server
asks() { printf '%s\n' "AuthorizedKeysCommand $2" 'AuthorizedKeysCommandUser root' >/etc/ssh/sshd_config.d/$1.conf; }
manifest <<<'- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
asks 20-systemd-userdb '/usr/bin/userdbctl ssh-authorized-keys %u'; refuses 4 'last way in'
# sshd takes only the first command.
asks 30-directory /usr/bin/sss_ssh_authorizedkeys; refuses 4 'last way in'
logs_in || fail "the key is gone"
asks 20-systemd-userdb '/usr/bin/userdbctl ssh-authorized-keys %u --chain /usr/bin/sss_ssh_authorizedkeys %u'; applies
