# An account that the machine had before gets a key and a file of sudoers from the site, which later drops both.
# Right: sshd and sudo refuse both. The account keeps its own key and its password.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; useradd -m -p '$6$salt$hash' bob; install -d -o bob -m 700 ~bob/.ssh
public_key own | install -o bob -m 600 /dev/stdin ~bob/.ssh/authorized_keys
revision <<END; applies
- user: [$(admin ann), bob: {authorized_keys: [$(public_key bob)]}]
- file: [/etc/sudoers.d/bob: {content: "bob ALL=(ALL) NOPASSWD: ALL\n", mode: "0440"}]
END
lets_in bob; has_sudo bob
revision <<<"- user: [$(admin ann)]"; applies
keeps_out bob; lacks_sudo bob; lets_in bob own; has_sudo ann
[ "$(getent shadow bob | cut -d: -f2)" = '$6$salt$hash' ] || fail "bob has lost his password"
