ccm:
  resources:
    - file: {name: "/srv/{{ Data.id }}", alias: own, ensure: present}
    - exec: {name: "echo {{ Data.word }} >>/srv/late/role", provider: shell, refreshonly: true, subscribe: ["file#own"]}
