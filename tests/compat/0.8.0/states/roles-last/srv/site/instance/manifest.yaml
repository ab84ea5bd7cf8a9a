ccm:
  resources:
    - file: {name: "/srv/conf.d/{{ Data.id }}", alias: own, ensure: present, content: new}
    - line: {name: /srv/shared, line: "{{ Data.id }}"}
    - exec: {name: alias, command: 'echo x >>/srv/{{ Data.id }}/alias', provider: shell, refreshonly: true, subscribe: ['file#own'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: star, command: 'echo x >>/srv/{{ Data.id }}/star', provider: shell, refreshonly: true, subscribe: ['file#*'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: own-path, command: 'echo x >>/srv/{{ Data.id }}/own-path', provider: shell, refreshonly: true, subscribe: ['file#/srv/conf.d/{{ Data.id }}'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: site-path, command: 'echo x >>/srv/{{ Data.id }}/site-path', provider: shell, refreshonly: true, subscribe: ['file#/srv/conf'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: site-wildcard, command: 'echo x >>/srv/{{ Data.id }}/site-wildcard', provider: shell, refreshonly: true, subscribe: ['file#/srv/certs/*'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: shared-path, command: 'echo x >>/srv/{{ Data.id }}/shared-path', provider: shell, refreshonly: true, subscribe: ['line#/srv/shared'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - exec: {name: shared-wildcard, command: 'echo x >>/srv/{{ Data.id }}/shared-wildcard', provider: shell, refreshonly: true, subscribe: ['file#/srv/conf.d/*'],
        control: {unless: "fileExists('/srv/' + Data.id + '.paused')"}}
    - apply: {name: inner, data: {id: "{{ Data.id }}"}}
