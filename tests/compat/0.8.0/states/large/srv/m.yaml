ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - file: {name: /srv/large, ensure: present, mode: "0600"}
