ccm:
  resources:
    - line:
        - /etc/ssh/sshd_config: {line: Port 2222}
    - service:
        - sshd: {subscribe: ["line#/etc/ssh/sshd_config"]}
