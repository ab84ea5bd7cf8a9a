# Six machines are behind a jump host, which stops accepting the operator during their trials.
# Right: the jump host sees too few failures for a ban, and ccm learns afterwards that the runs were undone.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip systemctl
groupadd operators; usermod -aG operators root
target jump 2200 'AllowGroups operators'; installed
for number in {1..6}; do
    SETUP="for dir in /var/lib/ccm /etc/systemd/system; do mkdir -p \$dir /opt/$number\$dir; mount --bind /opt/$number\$dir \$dir; done" target "ap$number" "220$number"
done
printf 'Host ap*\n  ProxyJump jump\n' >>~/.ssh/config
manifest <<<'- exec: [wait: {command: "/bin/sh -c \"echo >>/opt/begun; until test -e /opt/go; do /bin/sleep 0.2; done\"", undo: /bin/true}]'
denials() { grep -c 'not allowed because' /opt/log/jump; }
have_begun() { [ "$(wc -l </opt/begun)" = 6 ]; }
touch /opt/begun
ccm apply --host=ap{1..6} --confirm-within $SHORT_TRIAL m.yaml >out.txt 2>&1 &
within 40 have_begun || fail "no runs: $(tail -1 out.txt)"
usermod -G adm root; touch /opt/go
within 20 grep -q 'not allowed because' /opt/log/jump || fail "setup: no login was denied"
# No event shows that ccm holds its logins back. It tries again when the trials have run out.
sleep $((${SHORT_TRIAL%s} * 5 / 8)); usermod -aG operators root
exits 4 wait $! && [ "$(grep -c ' undone$' out.txt)" = 6 ] || fail "$(tail -7 out.txt)"
[ "$(denials)" = 1 ] || fail "$(denials) denials during the trials"

usermod -G adm root
ends 1 ccm facts --host=ap{1..6}
[ "$(grep -c 'Permission denied' out.txt) $(denials)" = '6 3' ] || fail "$(denials) denials: $(cat out.txt)"
