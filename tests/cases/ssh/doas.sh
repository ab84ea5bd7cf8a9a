# --sudo on a machine that has doas and no sudo.
# Right: with `nopass` the run and its trial are those of root. A rule that needs a password is refused in one line.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl doas
target gate 2201
useradd -m -p '*' -s /bin/sh ann
install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys; ln -s "$(command -v doas)" /opt/box/
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'

echo 'permit ann' >/etc/doas.conf
one_line 1 'doas has refused' --host ann@gate --sudo m.yaml
echo 'permit nopass ann' >/etc/doas.conf
applies --host ann@gate --sudo --confirm-within 10m m.yaml; says 'is kept'
[[ $(on gate stat -c %U /srv/a) == root && $(copies gate) == /tmp/ccm-0/*/ccm ]] || fail "root has run: $(copies gate)"
stable --host ann@gate --sudo m.yaml
