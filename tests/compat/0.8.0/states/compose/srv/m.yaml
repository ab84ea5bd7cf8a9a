ccm:
  resources:
    - apply: {name: /tools/roles/compose, data: {compose_path: /srv/shop}}
