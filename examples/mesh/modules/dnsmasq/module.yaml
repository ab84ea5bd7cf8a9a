# The names of the mesh for dnsmasq: its own zone, never asked of anybody else, one address a machine.
facts:
  node-zones:
    path: /etc/dnsmasq.d/mesh.conf
    template: "local=/{{ .Suffix }}/\n{{ range .Machines }}address=/{{ .FQDN }}/{{ .Address }}\n{{ end }}"
  # Also the routes. dnsmasq would not notice their changes in /etc/hosts.
  names:
    path: /etc/dnsmasq.d/mesh-names.conf
    template: "{{ range .Names }}host-record={{ .FQDN }},{{ .Address }}\n{{ end }}"
resources:
  - package:
      name: dnsmasq
      ensure: present
  - service:
      name: dnsmasq
      ensure: running
      enable: true
      subscribe: [file#/etc/dnsmasq.d/mesh.conf, file#/etc/dnsmasq.d/mesh-names.conf]
