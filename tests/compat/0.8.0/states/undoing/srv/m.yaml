ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: "true", provider: shell, undo: test ! -e /tmp/kill || kill -KILL $PPID}
