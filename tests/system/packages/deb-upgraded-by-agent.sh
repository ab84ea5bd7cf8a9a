# The agent upgrades its own package. It is restarted only when that run has ended.
. "$DATA/lib.sh"
empty_apt
boot_systemd
quietly inside dpkg -i /files/old/*.deb
upgrades_itself 'apt-get install -y /files/new/*.deb'
quietly systemctl start ccm-agent
within 60 test -e /upgraded || fail "the upgrade interrupted the run"
installed ccm '*.*.*.1' || fail "the new version is not installed"
within 20 is_current || fail "the agent is still the old binary"
