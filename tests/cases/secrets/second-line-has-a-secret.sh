# Two lines create one file. The second has a secret.
# Right: the new file has both lines, and only its owner can read it.
. "$LIB/secret-data.sh"
with_secrets <<'END'
- line:
    - user: {path: /etc/app.env, line: USER=app, create: true}
    - token: {path: /etc/app.env, line: "TOKEN={{ Data.password }}", create: true}
END
applies; has_text /etc/app.env $'USER=app\nTOKEN=correct-horse'; has_modes 600 /etc/app.env; stable
