ccm:
  resources:
    - file: {name: "/srv/{{ Data.id }}.conf", alias: own, ensure: present, content: new}
    - exec: {name: load, command: "/bin/cp /srv/{{ Data.id }}.conf /srv/{{ Data.id }}/own", refreshonly: true, subscribe: ["file#own"]}
    - exec: {name: reload, command: "/bin/cp /srv/conf /srv/{{ Data.id }}/", refreshonly: true, subscribe: ["file#/srv/conf"]}
