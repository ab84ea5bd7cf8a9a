ccm:
  resources:
    - exec: {name: /bin/sh /srv/new.sh, undo: /bin/true}
    - file: {name: /etc/rewritten, ensure: present, content: "newer\n"}
