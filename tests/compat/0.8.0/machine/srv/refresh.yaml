ccm:
  resources:
    - file: {name: /srv/table, ensure: present, content: a}
    - exec: {name: /bin/rm /srv/ready, refreshonly: true, subscribe: ["file#/srv/table"]}
