ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: echo x >>/srv/reboots, provider: shell, reboots: true, refreshonly: true, subscribe: ['file#/srv/conf']}
    - file: {name: /srv/later, content: new}
