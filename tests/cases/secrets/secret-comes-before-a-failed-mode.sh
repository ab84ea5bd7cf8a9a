# A `line`, a `file` and a `scaffold` write a secret into readable files. A later `file` closes each, but fails since the group is missing.
# Right: other users cannot read the secret, and the next run gives the group its files.
. "$LIB/secret-data.sh"
mkdir /srv/app templates; echo 'password = [[ Data.password ]]' >templates/c
for name in a b c; do echo 'user = app' | install -m 644 /dev/stdin /srv/app/$name; done
with_secrets <<'END'
- line: [/srv/app/a: {line: "password = {{ Data.password }}"}]
- file: [/srv/app/b: {into: ini, values: {password: "{{ Data.password }}"}}]
- scaffold: [/srv/app: {source: templates}]
- file: ["/srv/app/{{ Item }}": {each: [a, b, c], ensure: present, mode: "0640", group: app}]
END
ends 4 ccm apply m.yaml
for name in a b c; do is_private /srv/app/$name; done
groupadd app; applies; stable
[ "$(stat -c %a%G /srv/app/[abc] | sort -u)" = 640app ] || fail "the group cannot read: $(ls -l /srv/app)"
