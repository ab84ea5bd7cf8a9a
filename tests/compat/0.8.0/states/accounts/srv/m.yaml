ccm:
  resources:
    - user: {name: ann, comment: new}
    - exec: {name: /bin/sed -i s/:new:/:own:/ /etc/passwd, undo: /bin/true}
