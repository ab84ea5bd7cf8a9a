# The .deb restarts a running agent on an upgrade, never starts one, and stops it on removal.
. "$DATA/lib.sh"
empty_apt
boot_systemd
quietly inside dpkg -i /files/old/*.deb
systemctl enable ccm-agent
quietly inside dpkg -i /files/old/*.deb
no_agent || fail "the agent was started unasked"
quietly systemctl start ccm-agent
quietly inside dpkg -i /files/new/*.deb
within 20 is_current || fail "the agent is still the old binary"
quietly inside dpkg --remove ccm
within 10 no_agent || fail "the agent runs after the removal"
quietly inside dpkg --purge ccm
[ -z "$(find /etc/systemd -name 'ccm-agent*')" ] || fail "the unit is still enabled"
[ -e /etc/choria/ccm/agent.yaml ] || fail "the configuration is lost"
