# A revision moves a board from dhcpcd to systemd-networkd. The operator goes back to the revision before.
# Right: ccm leaves networkd enabled and dhcpcd disabled, so networkd's only file stays too, with a warning.
# Tier: slow
. "$LIB/overlay-revisions.sh"
. "$LIB/systemd.sh"
boot_with_journal
for name in dhcpcd systemd-networkd; do
    printf '[Service]\nExecStart=/bin/sleep 999\n[Install]\nWantedBy=multi-user.target\n' >/lib/systemd/system/$name.service
done
systemctl daemon-reload; systemctl -q enable --now dhcpcd
TO=1.yaml revision <<<"$rest"
TO=2.yaml revision <<END
$rest
- file: [/etc/systemd/network/eth0.network: {parents: true, content: "[Match]\nName=eth0\n[Network]\nDHCP=yes\n"}, /srv/other: {content: x}]
- service: [systemd-networkd: {ensure: running, enable: true}, dhcpcd: {ensure: stopped, enable: false}]
END
applies 1.yaml; applies 2.yaml; applies 1.yaml
there /etc/systemd/network/eth0.network; reports eth0.network stays; gone /srv/other
stable 1.yaml; there /etc/systemd/network/eth0.network
