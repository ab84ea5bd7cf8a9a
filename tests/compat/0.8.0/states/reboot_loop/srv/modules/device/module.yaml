resources: [exec: {name: echo x >>/srv/reboots, provider: shell, reboots: true, unless: test -e /srv/device}]
