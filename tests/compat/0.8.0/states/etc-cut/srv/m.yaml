ccm:
  resources:
    - exec: {name: /bin/sh /srv/new.sh, undo: /bin/true}
    - exec: {name: echo >/etc/half; /bin/sleep 60, provider: shell, undo: /bin/true}
