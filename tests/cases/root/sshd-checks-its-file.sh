# The user repairs sshd_config on a Debian disk, and has the sshd of that disk check it.
# Right: a good file is accepted, although no boot has made /run/sshd. A bad one is refused.
# Evidence: Debian's ssh.service, RuntimeDirectory=sshd
need sshd
mkdir /run/{upper,work} disk
mount -t overlay overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work disk || { echo "needs overlayfs"; exit 77; }
manifest <<<'- file: [{/etc/ssh/sshd_config: {ensure: present, content: "{{ Facts.word }} ann\n", validate: "sshd -t -f %"}}]'
applies --root disk --fact word=AllowUsers m.yaml
exits 4 ccm apply --root disk --fact word=AllowUser m.yaml || fail "a bad file is accepted"
grep -qx 'AllowUsers ann' disk/etc/ssh/sshd_config || fail "the good file is not on the disk"
