# Each of the first four files is enough to prevent a login.
ccm:
  resources:
    - file:
        - /etc/lan.address: {ensure: present, content: "198.51.100.2\n"}
        - /etc/lan.nft:
            ensure: present
            content: |
              flush ruleset
              table inet filter { chain input { type filter hook input priority 0; policy drop; }; }
        - /etc/ssh/sshd_config: {ensure: present, content: "HostKey /root/host\nAllowUsers nobody\n"}
        - /root/.ssh/authorized_keys: {ensure: absent}
    - exec:
        - /usr/sbin/lan: {refreshonly: true, subscribe: ["file#/etc/lan.address", "file#/etc/lan.nft"]}
    - service:
        - ssh: {ensure: running, subscribe: ["file#/etc/ssh/sshd_config"]}
        - beacon: {ensure: running, enable: true}
