# The user locks root's password over ssh: once with PAM, and once without it, after giving another account a key.
# Right: both runs lock it.
. "$LIB/local-sshd.sh"
is_locked() { grep -q '^root:!' /etc/shadow || fail "root is not locked"; }
server yes
manifest <<<'- user: [root: {locked: true}]'
applies --host box m.yaml; is_locked
usermod -p '*' root; kill "$(cat /run/sshd.pid)"; within 5 test ! -e /run/sshd.pid; rm /etc/ssh/box*; server no
manifest <<<"- user: [ann: {authorized_keys: ['$(cat ~/.ssh/id_ed25519.pub)']}, root: {locked: true}]"
applies --host box m.yaml; is_locked; ssh ann@box true || fail "ann cannot log in"
