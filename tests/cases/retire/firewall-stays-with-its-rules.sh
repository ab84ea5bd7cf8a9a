# A site wrote nftables.conf before it had `retire`. The file drops all that its includes do not accept. The firewall's role is dropped.
# Right: that file stays, so the rule for ssh stays too, with a warning.
. "$LIB/overlay-revisions.sh"
need nft
printf 'flush ruleset\ntable inet f {\nchain input {\ntype filter hook input priority 0; policy drop;\ninclude "/etc/nftables.d/*.nft"\n}\n}\n' >main.nft
main='- file: [/etc/nftables.conf: {source: main.nft}]'
manifest <<<"$main"; applies
revision <<END; applies
$rest
$main
- file: [/etc/nftables.d/ssh.nft: {parents: true, content: "tcp dport 22 accept\n"}]
END
revision <<<"$rest"; applies
nft -f /etc/nftables.conf; nft list ruleset | grep -q 'dport 22 accept' || fail "exit 0, and the next boot drops ssh"
reports ssh.nft stays
