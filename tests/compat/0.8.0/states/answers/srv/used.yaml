ccm:
  resources:
    - package: {name: used, ensure: present, provider: apt, answers: {used/host: gw, used/word: test-only}}
