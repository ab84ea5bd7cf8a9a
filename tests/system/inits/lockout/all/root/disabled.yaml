# This only prevents a login after the next boot.
ccm:
  resources:
    - service:
        - ssh: {ensure: running, enable: false}
