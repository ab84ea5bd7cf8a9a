# The roster. Its addresses and keys are samples: replace them before you apply it.
suffix: mesh.example
machines:
  gw:
    address: 192.0.2.1
    modules: [network, dnsmasq, ssh]
    account: root
    # From /etc/ssh/ssh_host_ed25519_key.pub.
    host_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGCkVgyp3ng9KnwNhC2PjwHDNEBRxmM8RY092kjPQgnP
  laptop:
    address: 192.0.2.2
    modules: [network, ssh]
    account: ann
    # From ~ann/.ssh/id_ed25519.pub. This key may log in to each machine's account.
    account_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+
