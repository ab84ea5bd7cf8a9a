# Somebody changes a password that a run has set.
# Right: the undo refuses, and with --force keeps a backup. Other fields, other members and the run's own commands do not stop it.
need useradd usermod
useradd -M -p '$6$a$old' ann; useradd -M bob; groupadd team
manifest <<'END'
- user: [ann: {password: $6$a$run, shell: /bin/bash, groups: [team]}, new: {}]
- exec: [usermod -s /bin/dash ann: {undo: "true"}]
END
applies --undoable m.yaml
usermod -c Ann ann; usermod -aG team bob
ends 0 ccm undo
grep -q '^team:.*:bob$' /etc/group && grep -q '^ann:.*:Ann:' /etc/passwd || fail "the changes of others are lost"

applies --undoable m.yaml
usermod -p '$6$a$later' ann
ends 1 ccm undo
grep -q /etc/shadow out.txt && grep -q later /etc/shadow && id new || fail "the refusal: $(cat out.txt)"
ends 0 ccm undo --force
grep -qF '$6$a$old' /etc/shadow || fail "the old password is not back"
grep -rq later /var/lib/ccm/backups || fail "no backup"
[ "$(stat -c %a /var/lib/ccm/backups)" = 700 ] || fail "others can read the backup"
