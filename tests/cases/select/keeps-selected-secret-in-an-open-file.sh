# A `file` has given a path the mode 0644 on purpose. `--select` runs only the `line` with the secret.
# Right: the secret is written.
. "$LIB/secret-data.sh"
echo 'user = app' >/etc/app.conf; chmod 644 /etc/app.conf
with_secrets <<'END'
- file: [/etc/app.conf: {ensure: present, mode: "0644"}]
- line: [/etc/app.conf: {line: "password = {{ Data.password }}"}]
END
applies m.yaml --select 'line#*'; grep -q correct-horse /etc/app.conf || fail "the secret is not written"
