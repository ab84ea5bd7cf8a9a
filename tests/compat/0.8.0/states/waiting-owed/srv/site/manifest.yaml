ccm:
  resources:
    - exec: {name: /bin/false, creates: /srv/ready, undo: /bin/true}
    - apply: {name: role}
