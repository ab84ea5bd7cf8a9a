ccm:
  resources:
    - exec: {name: inner, command: 'echo x >>/srv/{{ Data.id }}/inner', provider: shell, refreshonly: true, subscribe: ['line#/srv/shared'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
