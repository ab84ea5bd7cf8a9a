ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - exec: {name: /bin/cp /srv/conf /srv/loaded, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - file: {name: /srv/gone, ensure: absent}
    - file: {name: /srv/new, ensure: directory}
    - link: {name: /srv/new/link, target: ../conf}
    - exec: {name: /bin/touch /srv/made, undo: /bin/rm /srv/made}
    - group: {name: staff}
    - user: {name: ann, groups: [staff], home: /srv}
    - hostname: {name: renamed}
