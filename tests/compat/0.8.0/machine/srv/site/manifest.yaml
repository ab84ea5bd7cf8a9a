ccm:
  resources:
    - file: {name: /srv/version, ensure: present, source: version, backup: true}
