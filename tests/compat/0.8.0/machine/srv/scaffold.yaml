ccm:
  resources:
    - scaffold: {name: /srv/made, ensure: present, source: templates, post: ["*.conf": "/srv/bin/format {}"]}
