# A `file` gives a path the mode 0644 on purpose, and a `line` writes a secret there.
# Right: the secret is written, and the mode stays.
. "$LIB/secret-data.sh"
echo 'user = app' >/etc/app.conf; chmod 644 /etc/app.conf
with_secrets <<'END'
- file: [/etc/app.conf: {ensure: present, mode: "0644"}]
- line: [/etc/app.conf: {line: "password = {{ Data.password }}"}]
END
applies; grep -q correct-horse /etc/app.conf || fail "the secret is not written"; has_modes 644 /etc/app.conf
