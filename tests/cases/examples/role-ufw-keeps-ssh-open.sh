# sshd is stopped, and then listens on port 2222. The rules for examples/roles/ufw miss that port, or the client that is connected.
# Right: ufw stays off until the client can connect again, or the user turns the check off.
# Tier: system
. "$LIB/ufw-role.sh"
need sshd
quietly ip netns add laptop; quietly ip link add lan type veth peer name lan netns laptop
ip address add 192.0.2.1/24 dev lan; ip link set lan up
ip -n laptop address add 192.0.2.2/24 dev lan; ip -n laptop link set lan up
calls ufw ''; refuses 4 'would block ssh on port 22:'; is_off
mkdir -p /run/sshd; quietly ssh-keygen -A; quietly /usr/sbin/sshd -p 2222 -o LoginGraceTime=0; listens 2222
# connects FILE: the laptop writes the server's greeting there, and stays connected.
connects() {
    nsenter --net=/run/netns/laptop bash -c 'cat </dev/tcp/192.0.2.1/2222' >"$1" 2>&1 &
    within 10 grep -q ^SSH "$1" || fail "the laptop cannot connect"
}

calls ufw 'ufw_allow: [22/tcp, 2222/udp, out 2222]'; refuses 4 'would block ssh on port 2222'; is_off
calls ufw 'ufw_check_ssh: false'; applies; is_on; quietly ufw disable

connects first.txt
calls ufw 'ufw_allow: [from 10.0.0.0/8, in on wan]'; refuses 4 'would block ssh from 192.0.2.2'; is_off
quietly ufw deny from 192.0.2.2
calls ufw 'ufw_allow: ["in on lan from 192.0.2.0/24 to any port 80,2000:3000 proto tcp"]'; refuses 4 'would block ssh'; is_off
quietly ufw delete deny from 192.0.2.2
applies; is_on; connects second.txt
