# The operator has the client of Dropbear, which knows few options of OpenSSH.
# Right: a trial is confirmed.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl dropbear
target gate 2201; installed
ends 0 dropbearconvert openssh dropbear ~/.ssh/id_ed25519 ~/.ssh/id_dropbear
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
applies --host 127.0.0.1 --ssh 'dbclient -y -p 2201' --confirm-within 10m m.yaml; says 'is kept'
