ccm:
  resources:
    - archive: {name: /srv/app.tar, url: 'http://127.0.0.1/app.tar', extract_parent: /srv, creates: /srv/tool}
