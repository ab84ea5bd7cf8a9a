ccm:
  resources:
    - file: {name: /srv/conf, ensure: present, content: "new\n"}
    - file: {each: [certs, conf.d], name: "/srv/{{ Item }}/site", ensure: present, content: new}
    - line: {name: /srv/shared, line: site}
    - apply: {each: [a, b], name: instance, data: {id: "{{ Item }}"}}
