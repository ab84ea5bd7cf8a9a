ccm:
  resources:
    - exec: {name: echo x >>/srv/log/role, provider: shell, refreshonly: true, subscribe: ['file#/srv/conf']}
