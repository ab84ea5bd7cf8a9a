# A new file with a table of its own is loaded beside the rules that exist. After the undo, `nft -f` has no file.
before() {
    with_address
    start nftables
    nft add rule inet filter input ip saddr 198.51.100.0/24 counter drop
    manifest <<'END'
- file:
    - /etc/nftables.d/site.nft:
        ensure: present
        parents: true
        content: |
          table inet site {
            chain input {
              type filter hook input priority filter; policy drop;
              tcp dport 2222 accept
            }
          }
- exec:
    - nft -f /etc/nftables.d/site.nft: {refreshonly: true, subscribe: ["file#/etc/nftables.d/site.nft"]}
END
}
