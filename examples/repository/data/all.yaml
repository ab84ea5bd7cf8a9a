# The values of all machines. They win over the defaults of the roles.
data:
  ssh_tries: 4
  wifi_ssid: Home
