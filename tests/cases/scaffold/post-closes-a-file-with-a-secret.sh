# A template with a secret replaces a file that everybody can read, and `post` has a chmod.
# Right: the secret is written only if that command closes the file.
mkdir templates /srv/app; echo '{{ .data.token }}' >templates/app.conf
echo 'data: {token: hunter2hunter2}' >secrets.yaml; chmod 600 secrets.yaml
site() {
    echo old >/srv/app/app.conf; chmod 644 /srv/app/app.conf
    cat >m.yaml <<EOF
ccm:
  secrets: [secrets.yaml]
  resources:
    - scaffold: [/srv/app: {source: templates, engine: go, post: ['*': 'chmod $1 {}']}]
EOF
}
for change in +x go-w g-r o=r o=g a-rwx,u=rw,go=r; do
    site "$change"
    ends 4 ccm apply m.yaml; has_text /srv/app/app.conf old
    grep -q 'everybody can read' out.txt || fail "$change: $(cat out.txt)"
done
for pair in go-rwx:600 go-r+x:611 o-r:640 u=rw,go=:600; do
    site "${pair%:*}"
    applies; has_text /srv/app/app.conf hunter2hunter2; has_modes "${pair#*:}" /srv/app/app.conf; stable
done
# A script that is closed already stays executable.
site go-rwx; chmod 700 /srv/app/app.conf
applies; has_text /srv/app/app.conf hunter2hunter2; has_modes 700 /srv/app/app.conf
# The next run closes a file that somebody has opened.
rm /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf
chmod 644 /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf; stable
# So does a chmod in a script.
site go-rwx; sed -i 's/chmod go-rwx {}/sh -c "true \&\& &"/' m.yaml; grep -q 'sh -c "true && chmod' m.yaml || fail "setup: $(cat m.yaml)"
applies; has_modes 600 /srv/app/app.conf
chmod 644 /srv/app/app.conf; applies; has_modes 600 /srv/app/app.conf; stable
# A later clause may open a file without a secret.
echo public >templates/app.conf
for change in a-rwx,u=rw,go=r go=,+r go=,go=u-w go=,=rw go-rwx,go+r-w; do
    site "$change"; applies; has_modes 644 /srv/app/app.conf; stable
done
