# The board, with Debian.
data:
  # This machine's own value wins over that of data/all.yaml.
  ssh_tries: 6

ccm:
  shared_data: [data/all.yaml]
  secrets: [secrets/common.age]
  fail_on_error: true
  retire: { site: home }
  resources:
    - file:
        - /etc/motd: { ensure: present, source: files/nas.motd }
    - apply:
        - roles/ssh: {}
        - roles/wifi: { data: { wifi_mode: client } }
