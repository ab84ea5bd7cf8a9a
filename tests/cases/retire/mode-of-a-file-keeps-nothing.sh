# A site has set only the mode of the firewall's main file, and has added a rule. A revision drops both.
# Right: the rule goes, since the main file has none of the site's text.
. "$LIB/retire.sh"
mkdir -p /etc/nftables.d; echo 'include "/etc/nftables.d/web.nft"' >/etc/nftables.conf
revision_with '- file: [/etc/nftables.conf: {ensure: present, mode: "0640"}, /etc/nftables.d/web.nft: {content: "# web\n"}]'; applies
revision_with; applies; gone /etc/nftables.d/web.nft
