ccm:
  resources:
    - file: {name: /srv/app, source: 'http://127.0.0.1/app'}
