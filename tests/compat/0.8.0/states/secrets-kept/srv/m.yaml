ccm:
  secrets: [secrets.yaml]
  resources:
    - file: {name: /srv/conf, ensure: present, content: "word {{ Data.word }}\nuser ann\nport 1\n"}
    - file: {name: /srv/closed/key, ensure: present, content: "new-private\n"}
    - file: {name: /srv/closed, ensure: directory, mode: "0700"}
