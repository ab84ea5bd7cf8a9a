resources: [file: {name: /srv/out.motd, ensure: present, source: motd}]
