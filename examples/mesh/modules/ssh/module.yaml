# `ssh nas` from any machine of the mesh: as the account of that machine, and only if it proves the host key of the record.
# /etc/ssh/ssh_config must include /etc/ssh/ssh_config.d/*.conf, as it does on Debian, Fedora and Alpine.
facts:
  known-hosts:
    path: /etc/ssh/ssh_known_hosts
    shared: true
    template: |
      {{- range .Names }}{{ if .HostKey }}{{ .FQDN }},{{ .Name }},{{ .Address }} {{ .HostKey }}
      {{ end }}{{ end -}}
  config:
    path: /etc/ssh/ssh_config.d/mesh.conf
    template: |
      {{- range .Names }}Host {{ .Name }} {{ .FQDN }}
        HostName {{ .Address }}
      {{- if .Account }}
        User {{ .Account }}
      {{- end }}
      {{- if .HostKey }}
        HostKeyAlias {{ .FQDN }}
        StrictHostKeyChecking yes
        UserKnownHostsFile /dev/null
      {{- end }}
      {{ end -}}
