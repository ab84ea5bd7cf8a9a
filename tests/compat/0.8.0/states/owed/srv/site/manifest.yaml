ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: echo x >>/srv/log/top, provider: shell, refreshonly: true, subscribe: ['file#/srv/conf']}
    - apply: {name: role}
