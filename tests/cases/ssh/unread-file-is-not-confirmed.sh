# A trial over ssh forbids root's login in a file of sshd, and the manifest forgets the reload. A new login then proves nothing.
# Right: the trial is refused, or undone if a command writes the file. If it were kept, the next boot would lock the operator out.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl
target gate 2201 'Include /etc/ssh/sshd_config.d/*.conf'
file=/etc/ssh/sshd_config.d/hard.conf
manifest <<<"- exec: {name: harden, provider: shell, command: 'echo PermitRootLogin no >$file', undo: 'true'}"
refuses 4 hard.conf --host gate --confirm-within 10m m.yaml
[ ! -e $file ] || fail "the file of the command stays"
manifest <<<"- file: {name: $file, ensure: present, content: PermitRootLogin no}"
refuses 1 hard.conf --host gate --confirm-within 10m m.yaml
[ ! -e $file ] || fail "the file was written"
applies --host gate --confirm-within 10m --allow-irreversible m.yaml
[ -e $file ] || fail "--allow-irreversible does not accept it"
