ccm:
  resources:
    - exec: {name: /bin/sh /srv/new.sh}
