ccm:
  resources:
    - service: {name: lists, ensure: running, provider: sysv}
