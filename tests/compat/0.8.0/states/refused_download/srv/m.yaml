ccm:
  resources:
    - file: {name: /srv/app, source: 'http://127.0.0.1/app', checksum: '7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c'}
