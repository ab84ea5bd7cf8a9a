# Checks one entry of ssh_users, since a rule does not look into a list. It changes nothing.
data:
  # One account, or a pattern of AllowUsers such as ops@10.0.0.0/8.
  # @validate value matches "^[\\w.*?!@/:,$-]+$"
  ssh_entry:

ccm:
  resources:
    - file: {name: /dev/null, ensure: present, control: {if: "false"}}
