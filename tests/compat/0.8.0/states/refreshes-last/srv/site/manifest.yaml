ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - apply: {each: [a, b], name: instance, data: {id: "{{ Item }}"}}
    - exec: {name: copy, command: /bin/cp /srv/conf /srv/c/, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - exec: {name: copy, command: /bin/cp /srv/conf /srv/d/, refreshonly: true, subscribe: ["file#/srv/conf"]}
