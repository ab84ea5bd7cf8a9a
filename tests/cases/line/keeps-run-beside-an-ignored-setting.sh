# A drop-in hides a setting of sshd. The run has `fail_on_error` and --undo-on-failure, and goes on to another file.
# Right: the dry run succeeds. The real run makes both changes and keeps them, even if it reports the hidden setting as a failure.
. "$LIB/local-sshd.sh"
sshd_files; echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf
manifest <<'END'
- line: [/etc/ssh/sshd_config: {line: PasswordAuthentication no}]
- file: [/etc/mark: {content: done}]
END
echo '  fail_on_error: true' >>m.yaml
applies --noop m.yaml; ccm apply --undo-on-failure m.yaml >out.txt 2>&1
[[ $? = [04] ]] || fail "the run has not ended in order: $(tail -1 out.txt)"
has_text /etc/mark 'done'; grep -qx 'PasswordAuthentication no' /etc/ssh/sshd_config || fail "the run is undone"
