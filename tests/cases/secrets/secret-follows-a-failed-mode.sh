# A `file` closes a readable file, as ccm's error advises, but fails since the group is missing. A `line` with a secret follows.
# Right: the secret is not written while everybody can read the file. The run that closes it writes the secret.
. "$LIB/secret-data.sh"
echo 'user = app' >/etc/app.conf; chmod 644 /etc/app.conf
with_secrets <<'END'
- file: [/etc/app.conf: {ensure: present, mode: "0640", group: app}]
- line: [/etc/app.conf: {line: "password = {{ Data.password }}"}]
END
refuses 4 'everybody can read'; has_text /etc/app.conf 'user = app'
groupadd app
refuses 4 'everybody can read' m.yaml --select 'line#*'; has_text /etc/app.conf 'user = app'
applies --noop m.yaml; applies; is_private /etc/app.conf
