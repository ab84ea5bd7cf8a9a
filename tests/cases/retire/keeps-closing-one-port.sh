# One rule leaves a firewall that the site still manages.
# Right: its file is retired.
. "$LIB/retire.sh"
echo 'flush ruleset' >/etc/nftables.conf
main='- file: [/etc/nftables.conf: {content: "include \"/etc/nftables.d/*.nft\"\n"}]'
revision <<<"$main
- file: [/etc/nftables.d/web.nft: {parents: true, content: \"# web\\n\"}]"; applies
revision <<<"$main"; applies; gone /etc/nftables.d/web.nft
