# --sudo without a password, with one, with a wrong one, and with requiretty.
# Right: the user is asked once, root runs only its own copy of ccm, and a refusal is one line.
. "$LIB/ssh.sh"
need sudo script
terminals
echo '127.0.0.1 one two' >>/etc/hosts
target one 2201; target two 2202
useradd -m -s /bin/sh ann; echo ann:0pen-sesame | chpasswd
install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys; uses_sudo /usr/bin/sudo
rule() { printf '%s\n' 'Defaults secure_path=/opt/box, !fqdn, !pam_session' "$@" >/etc/sudoers; }
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
# typing PASSWORD ARGUMENTS: applies on a terminal, and answers the prompt.
typing() { rm -f tty.txt; { within 20 grep -qs 'Password for' tty.txt; echo "$1"; } | script -qefc "ccm apply --sudo ${*:2}" tty.txt; }

rule 'ann ALL=(ALL) NOPASSWD: ALL'
applies --host ann@one --sudo m.yaml
[[ $(copies one) == /tmp/ccm-0/*/ccm && -z $(on one find /tmp /srv -user ann) ]] || fail "root has run: $(copies one)"
rule 'Defaults requiretty' 'ann ALL=(ALL) NOPASSWD: ALL'; uses_sudo $ORIGINAL_SUDO
one_line 1 'sudo has refused: sudo: sorry, you must have a tty' --host ann@one --sudo m.yaml
rule 'ann ALL=(ALL) ALL'; uses_sudo /usr/bin/sudo
ends 1 setsid -w ccm apply --host ann@one --sudo m.yaml; says 'sudo needs a password'
installed
ends 0 typing 0pen-sesame --host ann@one --host ann@two m.yaml
[ "$(grep -c 'Password for' out.txt)" = 1 ] || fail "asked more than once"
exits 1 grep -q sesame out.txt /opt/log/one /opt/log/two || fail "the password is shown"
[ "$(on two stat -c %U /srv/a)" = root ] || fail "two was not applied as root"
sed -i 's/pam_unix.so/& nodelay/' /etc/pam.d/common-auth
ends 1 typing wrong --host ann@one m.yaml; says 'sudo has refused the password'
