# Two lines edit a file that everybody could read before the run. The second has a secret.
# Right: the secret is not written, and the file stays readable.
. "$LIB/secret-data.sh"
with_secrets <<'END'
- line:
    - user: {path: /etc/app.env, line: USER=app, create: true}
    - token: {path: /etc/app.env, line: "TOKEN={{ Data.password }}", create: true}
END
install -m 644 /dev/null /etc/app.env
refuses 4 'everybody can read'; has_text /etc/app.env USER=app; has_modes 644 /etc/app.env
