# fw4 only flushes its table, so a reload without this file leaves the chain and its policy.
ccm:
  resources:
    - file:
        - /etc/nftables.d/20-strict.nft:
            ensure: present
            content: |
              chain strict { type filter hook input priority -1; policy drop; }
    - service:
        - firewall: {on_change: reload, subscribe: ["file#/etc/nftables.d/20-strict.nft"]}
