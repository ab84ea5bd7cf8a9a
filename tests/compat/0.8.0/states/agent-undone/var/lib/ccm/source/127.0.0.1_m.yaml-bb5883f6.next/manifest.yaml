ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: /bin/false, undo: /bin/true}
