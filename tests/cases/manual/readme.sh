# The user follows the README from another network namespace: a firewall, and then a lock-out. sshd, systemd and nftables are real.
# Right: each command prints what the README shows, and the lock-out ends.
# Tier: system
. "$LIB/recipes.sh"
. "$LIB/transcript.sh"
. "$LIB/systemd.sh"
need sshd ssh ssh-keygen nft ip
ip netns add laptop && ip link add lan type veth peer name lan netns laptop || { echo "needs veth"; exit 77; }
ip address add 192.0.2.2/24 dev lan; ip link set lan up
ip -n laptop address add 192.0.2.1/24 dev lan; ip -n laptop link set lan up
echo '192.0.2.2 gate' >>/etc/hosts
rm -rf ~/.ssh ~/.bashrc /etc/ssh/sshd_config.d/* /usr/sbin/policy-rc.d; install -d -m 700 ~ ~/.ssh
quietly ssh-keygen -A; quietly ssh-keygen -t ed25519 -N '' -f ~/.ssh/id_ed25519
cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys; usermod -p '*' root
echo "gate $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >~/.ssh/known_hosts
systemd_with ssh.service nftables.service; power_on; quietly systemctl start multi-user.target ssh
laptop() { nsenter --net=/run/netns/laptop "$@"; }

section undo 'A firewall' | block yaml >firewall.yaml
ends 0 laptop ccm apply --host root@gate firewall.yaml
PAGES=/checkout section README 'Survive a lock-out' | block console >written.txt
shows written.txt 4 laptop
laptop ssh root@gate nft list ruleset | grep -q 'dport 22 accept' || fail "the old rules are not back"
