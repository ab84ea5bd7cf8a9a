# The agent installs a package of ccm whose program is for another processor, one that rejects its configuration, and then a good one.
# Right: the old agent goes on and says what is wrong. The good package restarts it.
. "$DATA/lib.sh"
empty_apt
boot_systemd
quietly inside dpkg -i /files/old/*.deb
cp /usr/bin/ccm old
says() { ./old agent status 2>&1 | tee status.txt | grep -q "$1"; }
quietly systemctl start ccm-agent
first_agent=$(agent)
# survives FOLDER TEXT: the agent installs the package of this folder.
survives() {
    quietly dpkg-deb -Znone -b "$1" "$1.deb"
    manifest /etc/choria/m.yaml <<<"- exec: {name: /usr/bin/dpkg -i /case/$1.deb, unless: cmp /case/$1/usr/bin/ccm /usr/bin/ccm}"
    within 40 says "the new /usr/bin/ccm does not start: .*$2" || fail "$(cat status.txt)"
    sleep 3; [ "$(agent)" = "$first_agent" ] || fail "$1: the agent was restarted"
}
for name in foreign strict; do dpkg-deb -R /files/new/*.deb $name; done
printf '\x2b' | dd of=foreign/usr/bin/ccm bs=1 seek=18 conv=notrunc status=none
printf '#!/bin/sh\n[ "$1" = --version ]\n' >strict/usr/bin/ccm
survives foreign processor
survives strict 'exits 1'
upgrades_itself 'dpkg -i /files/new/*.deb'
within 60 test -e /upgraded && within 20 is_current || fail "the old agent has not repaired the machine"
within 20 says 'State: good' || fail "$(cat status.txt)"
