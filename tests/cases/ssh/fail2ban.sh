# A trial takes the operator out of the group that sshd allows. The target takes passwords, and runs fail2ban with its default limits.
# Right: ccm learns that the run was undone, and nobody is banned, also with a wrapper, whose ssh tries empty passwords.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl fail2ban-server iptables
target gate 2201; installed; wrapper
groupadd operators; usermod -aG operators root
touch /var/log/auth.log; busybox syslogd -S -O /var/log/auth.log
mkdir -p /run/sshd /run/fail2ban; PATH=$PATH:/usr/sbin
/usr/sbin/sshd -o ListenAddress=127.0.0.1 -o AllowGroups=operators -o SetEnv=PATH=/opt/box
printf 'Host guarded\n  HostName 127.0.0.1\n  HostKeyAlias target\n  BindAddress 127.0.0.9\n' >>~/.ssh/config
printf '[sshd]\nignoreself = false\nbackend = polling\n' >/etc/fail2ban/jail.local
ends 0 fail2ban-server start
manifest <<<'- user: [root: {groups: [adm], only_groups: true}]'
for ssh in ssh ./via; do
    refuses 4 'was undone' --host guarded --ssh $ssh --confirm-within $SHORT_TRIAL m.yaml
    ends 0 ssh guarded test 1
done
ends 0 fail2ban-client status sshd
grep -qE 'Total failed:\s[1-4]$' out.txt || fail "fail2ban says: $(cat out.txt)"

is_banned() { timeout 3 ssh nobody@guarded true 2>&1 | grep -q 'Connection refused'; }
within 20 is_banned || fail "setup: fail2ban bans nobody"
