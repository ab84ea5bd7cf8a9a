# An operator who logs in over a real link, and uses sudo.

# server ADDRESS: `ssh gate` reaches this machine's files through a second network namespace, which has
# 192.0.2.2 and 2001:db8::2 on the link `lan`. The account is ops, and may use sudo.
server() {
    need systemctl sshd ssh sudo ip nsenter
    ip netns add gate && ip link add lan type veth peer name lan netns gate || { echo "needs veth"; exit 77; }
    addresses() { printf '%s\n' 'link set lo up' 'link set lan up' "address add 192.0.2.$1/24 dev lan" "address add 2001:db8::$1/64 dev lan nodad"; }
    addresses 1 | ip -batch -; addresses 2 | ip -n gate -batch -
    rm -rf ~/.ssh; mkdir -p ~/.ssh /run/sshd; for key in host ~/.ssh/id_ed25519; do ssh-keygen -q -t ed25519 -N '' -f $key; done
    useradd -m -p '*' ops; install -d -o ops -m 700 ~ops/.ssh; install -o ops -m 600 ~/.ssh/id_ed25519.pub ~ops/.ssh/authorized_keys
    printf 'Defaults !fqdn\nops ALL=(ALL) NOPASSWD: ALL\n' >/etc/sudoers.d/ops; echo "127.0.0.1 $(hostname)" >>/etc/hosts
    printf 'Host gate\n  HostName %s\n  User ops\n  HostKeyAlias gate\n' "$1" >~/.ssh/config; echo "gate $(cat host.pub)" >~/.ssh/known_hosts
    nsenter --net=/run/netns/gate /usr/sbin/sshd -f /dev/null -h /case/host -o PasswordAuthentication=no
    within 20 logs_in || fail "setup: no login"
}
logs_in() { ssh -o BatchMode=yes -o ConnectTimeout=8 gate true 2>/dev/null; }
# slow_neighbours: the caches of ARP and IPv6 do not expire by chance during the case.
slow_neighbours() {
    local setting=(sysctl -qw net.ipv{4,6}.neigh.lan.delay_first_probe_time=300)
    "${setting[@]}"; nsenter --net=/run/netns/gate "${setting[@]}"
}
