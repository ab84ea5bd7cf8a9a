# For a Debian tree for arm64, none of whose programs can run.
ccm:
  resources:
    - hostname:
        - pump7: {}
    - user:
        - ann:
            uid: 1500
            groups: [sudo]
            authorized_keys:
              - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa ann
    - file:
        - /etc/ssh/sshd_config.d/keys.conf: {ensure: present, content: "PasswordAuthentication no\n"}
        - /etc/motd: {ensure: present, content: "{{ Facts.host.info.platform }} on {{ Facts.host.info.kernelArch }}\n"}
    - service:
        - ssh: {ensure: running, enable: true, subscribe: ["file#/etc/ssh/sshd_config.d/keys.conf"]}
        - systemd-networkd: {ensure: running, enable: true}
