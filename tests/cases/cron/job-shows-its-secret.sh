# A job has a password from the encrypted secrets.
# Right: other users cannot read it, also if the file existed. Other jobs stay readable.
. "$LIB/repository.sh"
need cron; repository; encrypt gate.age 'data: {key: hunter2%wifi}'
manifest <<'END'
- cron:
    - backup: {schedule: "@daily", command: "KEY={{ Data.key }} /usr/local/bin/backup"}
    - plain: {schedule: "@daily", command: /bin/true}
END
echo '  secrets: [repo/secrets/gate.age]' >>m.yaml
closes() {
    applies --diff m.yaml; hides hunter2; stable
    grep -q hunter2 /etc/cron.d/backup || fail "the job is missing"
    [ "$(stat -c %a /etc/cron.d/{backup,plain} | xargs)" = '600 644' ] || fail "$(ls -l /etc/cron.d)"
}
closes
chmod 644 /etc/cron.d/backup; closes
chmod 644 /etc/cron.d/backup; encrypt gate.age 'data: {key: hunter2%new}'; closes
chmod 644 /etc/cron.d/backup; applies; grep -q 'gets the mode 0600' out.txt || fail "the new mode is not explained"

# After an undo, the job is still ccm's own.
sed -i 's|/bin/true|/bin/true 2|' m.yaml; applies --undoable m.yaml; ends 0 ccm undo
sed -i 's|true 2|true 3|' m.yaml; applies; hides 'somebody else'
