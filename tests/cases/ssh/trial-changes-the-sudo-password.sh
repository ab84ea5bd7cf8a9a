# A trial changes the password that sudo asks for. pam_faillock would lock the account after three wrong ones.
# Right: ccm sends the old password once, and then waits for the undo.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl sudo script
terminals; target gate 2201; installed; echo '127.0.0.1 gate' >>/etc/hosts
useradd -m -s /bin/sh ann; echo ann:0pen-sesame | chpasswd
install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys; ln -s /usr/bin/sudo /opt/box/
printf 'Defaults secure_path=/opt/box\nann ALL=(ALL) ALL\n' >/etc/sudoers
manifest <<<"- user: [ann: {password: '*'}]"
typing() { { within 20 grep -qs 'Password for' tty.txt; echo 0pen-sesame; } | COLUMNS=300 script -qefc "$*" tty.txt; }
ends 4 typing ccm apply --host ann@gate --sudo --confirm-within $SHORT_TRIAL m.yaml; says 'was undone'; says 'sudo has refused the password'
[ "$(logins gate)" = 3 ] || fail "$(logins gate) logins"
