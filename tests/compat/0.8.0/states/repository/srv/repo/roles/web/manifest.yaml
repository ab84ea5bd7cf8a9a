ccm:
  resources:
    - file: {name: /srv/out, ensure: directory, source: tls, recurse: true}
    - file: {name: /srv/out.conf, ensure: present, mode: "0600", content: "{{ Data.port }} {{ Data.token }}"}
