# The names of the mesh in /etc/hosts. A module of this name in --modules replaces it.
facts:
  node-names:
    path: /etc/hosts
    shared: true
    template: "{{ range .Names }}{{ .Address }} {{ .FQDN }}{{ if ne .Name .FQDN }} {{ .Name }}{{ end }}\n{{ end }}"
