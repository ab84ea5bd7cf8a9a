# The router, with OpenWrt.
ccm:
  shared_data: [data/all.yaml, data/gateways.yaml]
  secrets: [secrets/common.age]
  fail_on_error: true
  retire: { site: home }
  resources:
    - file:
        - /etc/banner: { ensure: present, source: files/gate.motd }
    - apply:
        - roles/ssh: {}
        - roles/wifi: {}
