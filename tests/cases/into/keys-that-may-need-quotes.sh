# Sets values whose meaning ccm cannot know, and removes a key outside of its section.
# Right: each gets a warning, and ordinary values get none.
printf '[Journal]\nelsewhere=1\n' >/srv/journal.conf
printf '[Backup]\ntype = s3\n' >/srv/rclone.conf
manifest <<'EOF'
- file:
    - defaults: {ensure: present, into: ini, template: false}
    - /srv/app.env: {values: {UNKNOWN: a b, FINE: a}}
    - /srv/app.ini: {values: {s: {fine: a b}}}
    - /etc/default/app: {values: {EXPANDED: $HOME/a, COMMAND: $(id), FINE: "a #b"}}
    - /srv/journal.conf: {values: {elsewhere: null}}
    - /srv/rclone.conf: {values: {backup: {type: local}}}
EOF
applies
for warning in 'UNKNOWN may need quotes' 'EXPANDED has a variable' 'COMMAND is written as plain text' 'elsewhere is not removed' 'backup is spelt [Backup]'; do
    grep -qF "$warning" out.txt || fail "no warning: $warning"
done
grep -i 'value of fine' out.txt && fail "a needless warning"
stable
