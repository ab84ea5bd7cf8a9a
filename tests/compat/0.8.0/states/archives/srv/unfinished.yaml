ccm:
  resources:
    - archive: {name: /srv/b.tar.gz, ensure: present, url: "file:///srv/tool-1.tar.gz", extract_parent: /srv/b, creates: /srv/b/tool, cleanup: true}
