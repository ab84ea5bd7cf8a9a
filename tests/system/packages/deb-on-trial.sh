# Revisions of an agent with `confirm_within` name versions of its own package: one for another processor, then a good one.
# Right: the first is undone, and the next run installs the earlier version. The second is confirmed by the new agent.
. "$DATA/lib.sh"
. "$LIB/timer.sh"
need busybox
empty_apt
boot_systemd
mkdir -p /srv/main www; cp /files/{old,new}/*.deb /srv/main/
dpkg-deb -R /files/new/*.deb foreign; sed -i 's/^Version: .*/Version: 99/' foreign/DEBIAN/control
printf '\x2b' | dd of=foreign/usr/bin/ccm bs=1 seek=18 conv=notrunc status=none
quietly dpkg-deb -Znone -b foreign /srv/main; publish main; quietly apt-get update
quietly inside dpkg -i /files/old/*.deb
cp /usr/bin/ccm old
busybox httpd -p 127.0.0.1:8080 -h www
printf 'manifests: [http://127.0.0.1:8080/m.yaml]\nconfirm_within: 15s\n' >/etc/choria/ccm/agent.yaml
wants() { manifest www/m.yaml <<<"- package: {name: ccm, ensure: '$1'}"; }
says() { ./old agent status 2>&1 | tee status.txt | grep -q "$1"; }
version() { dpkg-deb -f /files/"$1"/*.deb Version; }
wants "$(version old)"; quietly systemctl start ccm-agent
within 20 says 'State: good' || fail "set-up: $(cat status.txt)"
wants 99; ends 4 ./old agent run
says 'State: undone' && says 'does not start' || fail "$(cat status.txt)"
./old agent run >/dev/null 2>&1
within 30 is_current && installed ccm "$(version old)" || fail "the earlier version is not back: $(cat status.txt)"
within 20 says 'State: undone' || fail "$(cat status.txt)"
hold_timers
wants "$(version new)"; ./old agent run >/dev/null 2>&1
within 60 says 'State: good' && is_current && installed ccm "$(version new)" || fail "$(cat status.txt)"
