# The board, with Debian.
ccm:
  strict: true
  secrets: [secrets/common.age]
  fail_on_error: true
  resources:
    - file:
        - /etc/motd: { ensure: present, source: files/nas.motd }
    - apply:
        - roles/ssh: {}
        - roles/wifi: { data: { wifi_mode: client } }
