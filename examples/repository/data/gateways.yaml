# The values of the machines that list this file. It can use those of all.yaml.
data:
  ssh_tries: "{{ Data.ssh_tries - 1 }}"
  wifi_mode: access-point
