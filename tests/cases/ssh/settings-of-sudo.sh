# sudoers has `log_subcmds`, `runas_default` or `noexec`.
# Right: --sudo runs as root or says why not. A trial is refused if its undo could start no program after sudo has ended.
# Tier: slow
. "$LIB/ssh.sh"
need sudo systemctl
target gate 2201
uses_sudo $ORIGINAL_SUDO; ln -sf /bin/dash /opt/box/sh; echo "127.0.0.1 gate $HOSTNAME" >>/etc/hosts
useradd -m -p '*' -s /bin/sh ann; install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys
defaults() { printf 'Defaults secure_path=/opt/box, %s\nann ALL=(ALL) NOPASSWD: ALL\n' "$1" >/etc/sudoers; }
manifest <<<'- exec: [motd: {command: mkdir /srv/motd}]'
defaults 'log_subcmds, runas_default=nobody'
applies --host ann@gate --sudo m.yaml
[ "$(on gate stat -c %U /srv/motd)" = root ] || fail "it was not applied as root"

installed
manifest <<<'- file: [/home/ann/tried: {ensure: present, content: hello}]'
refuses 1 'a trial cannot run under' --host ann@gate --sudo --confirm-within 10m m.yaml
refuses 1 'use --sudo' --host ann@gate --confirm-within 10m m.yaml
defaults 'log_subcmds, !intercept_verify'
ends 1 su ann -c "$ORIGINAL_SUDO ccm apply --confirm-within 10m m.yaml"; says 'a trial cannot run under'
[ ! -e ~ann/tried ] || fail "a refused trial has written"
defaults noexec; uses_sudo /usr/bin/sudo
one_line 1 '`noexec` option' --host ann@gate --sudo m.yaml
