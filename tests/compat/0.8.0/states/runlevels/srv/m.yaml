ccm:
  resources:
    - service: {name: web, enable: false, provider: openrc}
