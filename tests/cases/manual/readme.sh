# The user follows the README from another network namespace: a firewall, a lock-out, and a capture. sshd, systemd and nftables are real.
# Right: each command prints what the README shows, the lock-out ends, and the captured site describes the machine.
# Tier: system
. "$LIB/recipes.sh"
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

# A terminal wraps long lines, and times differ.
words() { sed -E 's/^((Done|Failed): .*) in .*/\1/' | tr -s ' \n' ' '; }
# shows HEADING CODE: the commands of that section print its output, and the last one ends with that code.
shows() {
    local command code
    PAGES=/checkout section README "$1" | sed -n '/^```console/,/^```$/{/^```/!p}' >written.txt
    while read -r command; do
        echo "\$ $command"
        laptop sh -c "${command/ccm apply/ccm apply --format report}" </dev/null 2>&1; code=$?
    done < <(sed -n 's/^\$ //p' written.txt) >out.txt
    [ "$code" = "$2" ] && [ "$(words <written.txt)" = "$(words <out.txt)" ] || fail "$1: exit $code: $(cat out.txt)"
}
sed -n '/^```yaml firewall.yaml/,/^```$/{/^```/!p}' /checkout/README.md >firewall.yaml
shows 'Set up a firewall' 0
shows 'Survive a lock-out' 4
laptop ssh root@gate nft list ruleset | grep -q 'dport 22 accept' || fail "the old rules are not back"
shows 'Start from a machine that you have' 0
stable gate
