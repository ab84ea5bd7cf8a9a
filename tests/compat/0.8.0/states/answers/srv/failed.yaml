ccm:
  resources:
    - package: {name: failed, ensure: present, provider: apt, answers: {failed/host: gw, failed/word: test-only}}
