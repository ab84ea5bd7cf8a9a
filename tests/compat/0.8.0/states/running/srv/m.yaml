ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: kill -KILL $PPID, provider: shell, undo: /bin/true}
