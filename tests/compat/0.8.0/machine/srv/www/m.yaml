ccm:
  resources:
    - file: {name: /srv/word, ensure: present, content: "{{ Data.word }}"}
