# A role opens a port for support, and has the site's only `service` for the firewall. The main file is the firmware's. The role is dropped.
# Right: the rule's file goes, although the service stays.
. "$LIB/overlay-revisions.sh"
. "$LIB/systemd.sh"
boot_with_journal
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 9999' >/lib/systemd/system/nftables.service; quietly systemctl start nftables
echo 'include "/etc/nftables.d/*.nft"' >/etc/nftables.conf
revision <<END; applies
$rest
- file: [/etc/nftables.d/telnet.nft: {parents: true, content: "# telnet\n"}]
- service: [nftables: {subscribe: ["file#/etc/nftables.d/telnet.nft"]}]
END
revision <<<"$rest"; applies; gone /etc/nftables.d/telnet.nft
