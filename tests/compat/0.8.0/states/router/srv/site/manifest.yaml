ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: version 2}
