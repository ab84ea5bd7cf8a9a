ccm:
  resources:
    - archive: {name: /srv/a.tar.gz, ensure: present, url: "file:///srv/tool-1.tar.gz", extract_parent: /srv/a, creates: /srv/a/tool}
