# ccm runs from cron, whose PATH lacks sbin and /usr/local.
# Right: commands, guards, validate, post, health checks and age are found as in a terminal, and the commands' own PATH is the usual one.
need visudo ldconfig age age-keygen
printf '#!/bin/sh\necho "$1 $PATH" >>/srv/ran\n' | install /dev/stdin /usr/local/bin/note
mkdir -p templates /etc/choria/ccm; echo text >templates/conf
age-keygen -o /etc/choria/ccm/identity 2>/dev/null
echo 'data: {group: adm}' | age -e -i /etc/choria/ccm/identity -o secret.age
mv "$(command -v age)" /usr/local/bin/age
manifest <<'END'
- file: [/etc/sudoers.d/ops: {ensure: present, mode: "0440", content: "%{{ Data.group }} ALL=(ALL) ALL\n", validate: visudo -cf %}]
- exec: [ldconfig -V: {onlyif: note guard, health_checks: [{command: note health}]}]
- scaffold: [/srv/conf: {ensure: present, source: templates, post: [{"*": "note post {}"}]}]
END
echo '  secrets: [secret.age]' >>m.yaml
from_cron() { env -i HOME=/root PATH=/usr/bin:/bin "$(command -v ccm)" "$@"; }
ends 0 from_cron apply --noop m.yaml
exits 1 grep -E 'not found|no such program' out.txt || fail "the dry run misses a program"
rm -f /srv/ran; ends 0 from_cron apply m.yaml
has_text /etc/sudoers.d/ops '%adm ALL=(ALL) ALL'
has_text <(cut -d' ' -f1 /srv/ran | sort -u | xargs) 'guard health post'
has_text <(cut -d' ' -f2 /srv/ran | sort -u) /usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin

# cron does not expand variables in its PATH.
manifest <<<'- exec: [ldconfig -V: {}]'
ends 0 env PATH='$PATH:/usr/local/bin' ccm apply m.yaml
# A PATH without any usual directory hides the machine's programs.
ends 4 env PATH=/opt/none "$(command -v ccm)" apply m.yaml
grep -q 'no such program' out.txt || fail "another error: $(head -n1 out.txt)"
