ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: /bin/cp /srv/conf /srv/loaded, refreshonly: true, subscribe: ["file#/srv/conf"], undo: /bin/touch /srv/reverted}
    - line: {name: /srv/app.ini, alias: c, line: c = 2}
    - line: {name: /srv/app.ini, alias: d, line: d = 2}
    - swap: {name: /srv/swap, ensure: absent}
    - exec: {name: /bin/touch made, cwd: /srv/role, undo: /bin/rm made}
