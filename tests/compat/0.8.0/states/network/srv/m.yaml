ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: /bin/sh /srv/new.sh, undo: "true"}
