ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: touch /tmp/reached; sleep 60, provider: shell, undo: /bin/true}
