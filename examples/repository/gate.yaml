# The router, with OpenWrt.
ccm:
  strict: true
  secrets: [secrets/common.age]
  fail_on_error: true
  resources:
    - file:
        - /etc/banner: { ensure: present, source: files/gate.motd }
    - apply:
        - roles/ssh: {}
        - roles/wifi: { data: { wifi_mode: access-point } }
