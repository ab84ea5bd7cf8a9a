ccm:
  resources:
    - file: {name: /srv/www, ensure: directory, source: files, recurse: true}
