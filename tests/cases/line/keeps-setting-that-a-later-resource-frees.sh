# A drop-in hides a setting of sshd. One manifest allows that, and the other purges the drop-in later in the run.
# Right: both runs succeed.
. "$LIB/local-sshd.sh"
sshd_files; echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf
setting='- line: [/etc/ssh/sshd_config: {line: PasswordAuthentication no}]'
manifest <<<"$setting"; echo '  allow_warnings: [sshd-first-value]' >>m.yaml; applies
mkdir drop-ins; echo 'X11Forwarding no' >drop-ins/10-site.conf
printf '%s\n' "$setting" '- file: [/etc/ssh/sshd_config.d: {ensure: directory, source: drop-ins, recurse: true, purge: true}]' | manifest
applies; ! takes_passwords || fail "sshd takes passwords"
