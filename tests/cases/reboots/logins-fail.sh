# A machine denies logins while it reboots. After its next reboot, it has another host key.
# Right: ccm waits through the denial, and names the key. A call repeats the command of an earlier call.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
target pi 2201 "$(no_penalties)"; installed
program reboot 'mv /root/.ssh/authorized_keys /opt/'; board one | manifest
ccm apply --host pi m.yaml >out.txt 2>&1 &
within 30 grep -q 'authenticating user root' /opt/log/pi || fail "no login was denied: $(cat out.txt)"
boot; mv /opt/authorized_keys ~/.ssh/
wait $! || fail "$(cat out.txt)"

ssh-keygen -q -t ed25519 -N '' -f other; cp ~/.ssh/known_hosts known
program reboot "echo target $(cat other.pub) >/root/.ssh/known_hosts"; board two | manifest
refuses 4 'another host key' --host pi m.yaml; quietly on pi grep one /srv/later
cp known ~/.ssh/known_hosts; program reboot "$NEW_BOOT"
applies --host pi m.yaml; calls reboot 1; quietly on pi grep two /srv/later
