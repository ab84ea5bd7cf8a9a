# The login of --host gets a new home. A later command may copy the keys, so ccm cannot refuse the change.
# Right: the run fails if that command leaves the new home without a key, and succeeds if it copies them.
. "$LIB/local-sshd.sh"
server yes; useradd -m -p '*' ann; cp -r ~/.ssh ~ann; chown -R ann ~ann/.ssh; echo 'ann ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ann
need sudo
moves() { printf '%s\n' "- user: [ann: {home: $1}]" "- exec: [$2: {}]" | manifest; }
moves /srv/ann 'cp -a /home/ann/.ssh /srv/ann'; applies --host ann@box --sudo m.yaml
ssh ann@box true || fail "ann cannot log in"
moves /srv/anna uname; refuses 4 'the SSH keys of ann stay in /srv/ann' --host ann@box --sudo m.yaml
