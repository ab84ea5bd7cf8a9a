# A new drop-in for nftables locks the user out. The `undo` of the reload is the reload itself.
# Right: the login comes back. The command has to see the files as they were before the run.
# Tier: slow
. "$LIB/trial.sh"
need nft systemctl
operator && address
mkdir -p /etc/nftables.d && printf 'flush ruleset\ninclude "/etc/nftables.d/*.nft"\n' >/etc/nftables.conf
manifest <<'EOF'
- file:
    - /etc/nftables.d/site.nft:
        ensure: present
        content: |
          table inet site { chain input { type filter hook input priority 0; policy drop; tcp dport 2222 accept; }; }
- exec:
    - nft -f /etc/nftables.conf:
        refreshonly: true
        subscribe: ["file#/etc/nftables.d/site.nft"]
        undo: nft -f /etc/nftables.conf
EOF
comes_back
