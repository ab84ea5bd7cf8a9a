ccm:
  resources:
    - file: {name: /srv/copy, ensure: present, source: "obj://PLAIN/gw.yaml"}
