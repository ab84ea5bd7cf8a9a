# A drop-in hides a setting of sshd. The run has `fail_on_error` and --undo-on-failure, and goes on to another file.
# Right: the dry run succeeds. The real run makes both changes and keeps them, and reports the hidden setting as a failure.
. "$LIB/local-sshd.sh"
sshd_files; echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf
manifest <<'END'
- line: [/etc/ssh/sshd_config: {line: PasswordAuthentication no}]
- file: [/etc/mark: {content: done}]
END
echo '  fail_on_error: true' >>m.yaml
applies --noop m.yaml; ends 4 ccm apply --undo-on-failure m.yaml
grep -q sshd-first-value out.txt || fail "the setting is not named"
has_text /etc/mark 'done'; grep -qx 'PasswordAuthentication no' /etc/ssh/sshd_config || fail "the run is undone"
