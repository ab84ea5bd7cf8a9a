# An administrator leaves the site. His ~/.ssh is a symlink, which ccm does not follow.
# Right: he loses his password and sudo all the same. The run fails for the keys, and leaves the link's target alone.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
ann="ann: {groups: [sudo], authorized_keys: [$(public_key ann)]}"
revision <<<"- user: [$ann, bob: {groups: [sudo], authorized_keys: [$(public_key bob)]}]"; applies
usermod -p '$6$salt$hash' bob; runuser -u bob -- sh -c 'cd ~bob; mv .ssh dotfiles; ln -s dotfiles .ssh'
revision <<<"- user: [$ann]"; refuses 4 symlink
lacks_sudo bob; lacks_password bob
[ -s /home/bob/dotfiles/authorized_keys ] || fail "the link was followed"
