# Three machines have unknown host keys, one is behind a jump host, and the operator's key has a passphrase.
# Right: the questions come one at a time, also through a wrapper. No passphrase is shown, and no notice breaks into a prompt.
# Tier: slow
. "$LIB/ssh.sh"
need /usr/bin/python3
# One sshd plays all machines, so it must not add up their failed logins.
terminals; target gate 2201 "$(no_penalties)"; installed; wrapper
ends 0 "$DATA/operator" ccm facts --host gate --host root@gate host.info.os
[ "$(logins gate)" = 2 ] || fail "$(logins gate) logins without a question"

for name in one two three; do printf 'Host %s\n  HostName 127.0.0.1\n  Port 2201\n  HostKeyAlias %s\n' $name $name; done >>~/.ssh/config
echo '  ProxyJump gate' >>~/.ssh/config
ssh-keygen -q -p -a 1 -N opensesame -f ~/.ssh/id_ed25519 >/dev/null
for ssh in ssh ./via; do
    CCM_NOTICE_AFTER=100ms ends 0 "$DATA/operator" ccm facts --ssh $ssh --host={one,two,three} host.info.os
    [ "$(grep -c '"linux"' out.txt)" = 3 ] || fail "not all machines have answered"
    exits 1 grep -E 'opensesame|passphrase.*still' out.txt || fail "the screen: $(cat out.txt)"
done
