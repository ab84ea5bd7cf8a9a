ccm:
  resources:
    - file:
        - /srv/nested: {ensure: present, content: nested}
