ccm:
  resources:
    - exec: {name: /bin/true}
