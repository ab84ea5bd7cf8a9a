# A command creates a readable file, as a package would. A line of the same run has a secret.
# Right: the secret is not written, and the file's daemon can still read it.
. "$LIB/secret-data.sh"
with_secrets <<'END'
- exec: [install -m 644 /dev/null /etc/app.env: {creates: /etc/app.env}]
- line: [/etc/app.env: {line: "TOKEN={{ Data.password }}"}]
END
refuses 4 'everybody can read'; has_text /etc/app.env ''; has_modes 644 /etc/app.env
