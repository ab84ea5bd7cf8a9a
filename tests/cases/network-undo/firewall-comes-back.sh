# A machine has tables of nft, of iptables with extensions, and of legacy iptables. Commands of a trial replace them and add others.
# Right: each program lists the same as before. A table that has only counted packets or filled a dynamic set is not loaded again.
. "$LIB/trial.sh"
need nft iptables
operator && address
nft -f - <<'EOF' || fail setup
table inet own {
    set seen { type ipv4_addr; flags dynamic, timeout; timeout 1h; }
    chain input { type filter hook input priority 0; counter add @seen { ip saddr }; tcp dport { 22, 80 } accept; }
}
EOF
iptables-nft -A INPUT -m conntrack --ctstate ESTABLISHED -m comment --comment 'a "b" [1:2]' -j ACCEPT
iptables-legacy -A INPUT -p tcp --dport 23 -j REJECT
view() {
    nft list tables | sort; nft -s -t list table inet own | sed 's/\t# count .*//'
    { iptables-nft-save; ip6tables-nft-save; iptables-legacy-save -t filter; } 2>/dev/null | sed '/^#/d; s/ \[[0-9:]*\]$//'
}
is_taken_back view 'nft flush ruleset; nft "table ip filter { chain in { type filter hook input priority 0; policy drop; }; }"'
reachable || fail "locked out by nft"
handle=$(nft -a list table inet own | head -1)
is_taken_back view 'iptables-nft -P INPUT DROP; ip6tables-nft -A INPUT -m conntrack --ctstate NEW -j DROP
    iptables-legacy -F; iptables-legacy -P INPUT DROP; iptables-legacy -t raw -A PREROUTING -j DROP; nft add element inet own seen { 10.0.0.1 }'
reachable || fail "locked out by iptables"
[ "$(nft -a list table inet own | head -1)" = "$handle" ] || fail "a table without a change was loaded again"
