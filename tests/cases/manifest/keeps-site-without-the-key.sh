# A site drops a file, a line and an account. No key of its manifest asks for their removal.
# Right: all three stay, no record is stored, and `check --since` says that they stay.
manifest old.yaml <<'END'
- file: [/srv/a: {content: x}]
- line: [/etc/hosts: {line: 127.0.0.2 shop}]
- user: [bob: {groups: [adm]}]
END
applies old.yaml
manifest <<<'- file: [/srv/b: {content: x}]'; applies
has_text /srv/a x; grep -q shop /etc/hosts && id -nG bob | grep -qw adm || fail "something was removed"
! grep -rqs /srv/a /var/lib/ccm || fail "a record is stored"
ends 0 ccm check --since old.yaml m.yaml; grep -F file#/srv/a out.txt | grep -q stays || fail "the check says: $(cat out.txt)"
