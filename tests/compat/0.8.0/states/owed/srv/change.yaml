ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
