ccm:
  resources:
    - line:
        - /etc/ssh/sshd_config: {line: "# Kept"}
    - service:
        - sshd: {subscribe: ["line#/etc/ssh/sshd_config"]}
