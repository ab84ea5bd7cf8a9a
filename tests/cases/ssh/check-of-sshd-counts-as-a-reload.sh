# A trial over ssh forbids root's login. It checks the file with `sshd -f FILE -t`, and forgets the reload.
# Right: the trial is refused, as with `sshd -t -f FILE`. If it is kept, the next boot locks the operator out.
# Tier: slow
. "$LIB/ssh.sh"
need systemctl
target gate 2201 'Include /etc/ssh/sshd_config.d/*.conf'
mkdir site && manifest site/manifest.yaml <<'END'
- file: [/etc/ssh/sshd_config.d/hard.conf: {ensure: present, content: "PermitRootLogin no\n"}]
- exec: [/usr/sbin/sshd -f /etc/ssh/gate.conf -t: {refreshonly: true, subscribe: ["file#/etc/ssh/*"]}]
END
ends 1 ccm apply --host gate --confirm-within 10m site
grep -q hard.conf out.txt || fail "the refusal does not name the file"
[ ! -e /etc/ssh/sshd_config.d/hard.conf ] || fail "the file was written"
