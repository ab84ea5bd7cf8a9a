# With --root, the example for a Raspberry Pi makes a card with NetworkManager read-only. A package follows.
# Right: that package has the laptop's name servers.
# Tier: slow
. "$LIB/debian-card.sh"
read_only_pi
mkdir -p card/etc/NetworkManager card/etc/systemd/system/multi-user.target.wants
install /bin/true card/usr/sbin/NetworkManager
printf '[Service]\nExecStart=/usr/sbin/NetworkManager\n[Install]\nWantedBy=multi-user.target\n' >card/lib/systemd/system/NetworkManager.service
ln -sf /lib/systemd/system/NetworkManager.service card/etc/systemd/system/multi-user.target.wants/
offer pump <<<'cat /etc/resolv.conf >/seen || true'
echo '    - package: [{pump: {ensure: present}}]' >>m.yaml
applies --root card m.yaml
grep -q 127.0.0.2 card/seen || fail "the package had no name servers"
