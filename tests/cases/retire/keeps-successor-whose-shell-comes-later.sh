# The successor's shell is written by a later resource, and is not in /etc/shells. His key has `from=`. sshd accepts both.
# Right: the old administrator is retired in the same run.
# Tier: slow
. "$LIB/dropbear.sh"
server_without_logins; only_ann
revision <<END
- user: [bob: {groups: [sudo], shell: /usr/local/bin/own-sh, authorized_keys: ['from="127.0.0.1" $bob']}]
- link: [/usr/local/bin/own-sh: {target: /bin/sh}]
END
applies
lets_in bob; keeps_out ann
