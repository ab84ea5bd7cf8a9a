ccm:
  resources:
    - file: {name: /srv/conf, content: "first\n"}
