# A drop-in is right alone, but defines the subsystem that sshd's main file has too. sudo skips a drop-in with a dot.
# Right: both runs fail. They succeed if a later resource removes the old line, and with a name that sudo reads.
. "$LIB/local-sshd.sh"
need sudo; sshd_files; echo 'Subsystem sftp /usr/lib/openssh/sftp-server' >>/etc/ssh/sshd_config
drop_in='- file: [/etc/ssh/sshd_config.d/sftp.conf: {content: "Subsystem sftp internal-sftp\n"}]'
manifest <<<"$drop_in"; ccm apply m.yaml >out.txt 2>&1; code=$?
# Newer versions of sshd take the first definition.
/usr/sbin/sshd -t 2>/dev/null || { [ $code = 4 ] && grep -q 'sshd rejects /etc/ssh/sshd_config line 5' out.txt; } || fail "exit $code: $(cat out.txt)"
rm /etc/ssh/sshd_config.d/sftp.conf
printf '%s\n' "$drop_in" '- line: [/etc/ssh/sshd_config: {ensure: absent, pattern: ^Subsystem}]' | manifest
applies; quietly /usr/sbin/sshd -t

useradd ann
rule() { manifest <<<"- file: [/etc/sudoers.d/$1: {content: \"ann ALL=NOPASSWD: ALL\\n\", mode: '0440', $2}]"; }
may_sudo() { runuser -u ann -- sudo -n true 2>/dev/null; }
rule ann.conf; refuses 4 'has a dot'; rule own 'owner: ann'; refuses 4 'does not belong to root'
manifest <<<'- file: [/etc/sudoers.d/README.local: {content: "#Managed by ccm.\n"}]'; applies
rule ann.disabled; applies; exits 1 may_sudo || fail "sudo reads one of the files"
rule ann; applies; may_sudo || fail "sudo refuses ann"
echo '@include /etc/sudoers.d/ann.conf' >/etc/sudoers.d/ann; rule ann.conf; applies; may_sudo || fail "sudo does not read an included file"
