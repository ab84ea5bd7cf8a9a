# The target accepts only logins that come from a jump host, which ~/.ssh/config or --ssh names.
# Right: the run and the confirmation of its trial pass through it, and it gets nothing of ccm.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl nft
target jump 2201; target gate 2202
useradd -m -p '*' hop; install -D -o hop ~/.ssh/id_ed25519.pub ~hop/.ssh/authorized_keys
nft 'table ip wall { chain out { type filter hook output priority 0; tcp dport 2202 tcp flags syn meta skuid != hop reject with tcp reset; }; }'
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
one_line 1 'Connection refused' --host gate m.yaml

applies --host gate --ssh 'ssh -J hop@jump' m.yaml
[ "$(on gate cat /srv/a)" = a ] || fail "the file is missing"
printf 'Host gate\n  ProxyJump hop@jump\n' >>~/.ssh/config
sed -i 's/content: a/content: b/' m.yaml
applies --host gate --confirm-within 10m m.yaml; says 'is kept'
[ "$(on gate cat /srv/a)" = b ] || fail "the trial is undone"
[ "$(logins jump) $(logins gate)" = '3 3' ] || fail "logins: $(logins jump) at the jump host, $(logins gate) at the target"
[ -z "$(on jump find /srv /tmp -mindepth 1)" ] || fail "the jump host has files"
