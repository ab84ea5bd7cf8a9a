# An account leaves its home to a user who is not in /etc/passwd, as one of LDAP. Later the site drops the account.
# Right: that user keeps all keys.
. "$LIB/retire.sh"
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl'
install -d -m 700 ~/.ssh; echo "$key" >~/.ssh/authorized_keys
for home in /home/bob /srv/bob; do revision <<<"- user: [bob: {home: $home, authorized_keys: [$key]}]"; applies; done
mkdir -p /home/bob/.ssh; echo "$key" >/home/bob/.ssh/authorized_keys; chown -R 20000 /home/bob
revision <<<"$(files a)"; applies
has_text /srv/bob/.ssh/authorized_keys ''; has_text /home/bob/.ssh/authorized_keys "$key"
