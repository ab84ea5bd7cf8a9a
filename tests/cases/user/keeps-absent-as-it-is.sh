# An author writes `absent` for an account and a file that ccm has not made, and `[]` for the last key.
# Right: all three are removed.
. "$LIB/local-sshd.sh"
server; useradd -m bob; echo x >/etc/app.conf
manifest <<'END'
- user: [bob: {ensure: absent}, root: {authorized_keys: [], only_keys: true}]
- file: [/etc/app.conf: {ensure: absent}]
END
applies
[ ! -e /etc/app.conf ] || fail "the file stays"
exits 2 getent passwd bob || fail "the account stays"
exits 255 logs_in || fail "the key stays"
