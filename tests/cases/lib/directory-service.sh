# Accounts that come from NSS, as with LDAP or sssd.
need /var/cache/cases/libnss-systemd
# The package is only unpacked here. Installed, it would change nsswitch.conf for all cases.
quietly dpkg-deb -x /var/cache/cases/libnss-systemd_*.deb nss; find nss -name libnss_systemd.so.2 -exec cp {} /usr/lib/ \;

# directory_account NUMBER: the user `member` and the group `team` have this number, and are not in the files of /etc.
directory_account() {
    mkdir -p /etc/userdb; sed -i -E 's/^(passwd|group):.*/\1: files systemd/' /etc/nsswitch.conf
    printf '{"userName": "member", "uid": %s, "gid": %s, "homeDirectory": "/net/member", "shell": "/bin/bash"}\n' "$1" "$1" >/etc/userdb/member.user
    printf '{"groupName": "team", "gid": %s}\n' "$1" >/etc/userdb/team.group
    ln -s member.user "/etc/userdb/$1.user"; ln -s team.group "/etc/userdb/$1.group"
    getent -s systemd passwd member >/dev/null || fail "setup: NSS lacks the account"
    install -d -m 700 -o member -g team /net/member
}
