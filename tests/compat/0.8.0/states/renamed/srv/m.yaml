ccm:
  resources:
    - file: {name: /etc/hostname, ensure: present, content: "new\n"}
