ccm:
  resources:
    - file:
        - /etc/ssh/sshd_config: {ensure: present, content: "HostKey /root/host\nUsePAM yes\nMaxAuthTries 4\n"}
    - service:
        - ssh: {ensure: running, subscribe: ["file#/etc/ssh/sshd_config"]}
