# With --root, the example for a Raspberry Pi makes a card with NetworkManager read-only. A package follows.
# Right: that package has the laptop's name servers.
# Tier: slow
. "$LIB/debian-card.sh"
read_only_pi
network_manager
offer pump <<<'cat /etc/resolv.conf >/seen || true'
echo '    - package: [{pump: {ensure: present}}]' >>m.yaml
applies --root card m.yaml
grep -q 127.0.0.2 card/seen || fail "the package had no name servers"
