# Root reviews a run and its undo with `--show-private`. One private file has secrets, and an account gets a password.
# Right: other content is shown. Secrets and hashes are not, and neither the journal nor a session gains any.
useradd -p '$6$salt$hushold' ann
printf 'password=hush-old\nport=1\n' >/srv/login; echo old >/srv/plain; chmod 600 /srv/{login,plain}
echo 'data: {password: hush-new, key: "hush-first-line\nhush-second-line"}' >secrets.yaml
manifest <<'END'
- file:
    - /srv/login: {ensure: present, content: "password={{ Data.password }}\nport=1\n{{ Data.key }}\n"}
    - /srv/plain: {ensure: present, content: "new\n"}
- user: [ann: {password: "$6$salt$hushhash"}]
END
echo '  secrets: [secrets.yaml]' >>m.yaml
shows() {
    for line; do grep -qe "^$line" out.txt || fail "no $line in: $(cat out.txt)"; done
    exits 1 grep hush out.txt || fail "a secret is shown"
}
for flag in --noop --undoable; do applies $flag --diff --show-private m.yaml; shows +new +password=REDACTED; done
exits 1 grep -r hush-new /var/lib/ccm || fail "the journal has the new secret"
ends 0 ccm undo --noop --diff; shows '.*--show-private'
exits 1 grep '^+old' out.txt || fail "shown without the flag"
ends 0 ccm undo --diff --show-private; shows +old '.*may have secrets'
applies --undoable m.yaml; echo hush-later >/srv/plain
ends 0 ccm undo --noop --force --diff --show-private; shows '.*may have secrets'

mkdir session; echo former >/srv/plain
ends 0 ccm ensure file /srv/plain --content new --session session --diff --show-private; shows -former
exits 1 grep -r former session || fail "the session has the diff"
