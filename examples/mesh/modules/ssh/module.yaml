# `ssh nas` from any machine of the mesh: as the account of that machine, and only if it proves the host key of the roster.
# A machine with an `account_key` may log in to each machine that has an `account` and runs this module, from its own address only.
# That needs OpenSSH there, since Dropbear ignores a key with `from=`.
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
  # A block, so the account's other keys stay. Do not give that account `only_keys` in a manifest.
  authorized-keys:
    path: ~/.ssh/authorized_keys
    shared: true
    mode: "0600"
    template: |
      {{- range .Machines }}{{ if .AccountKey }}from="{{ .Address }}" {{ .AccountKey }} {{ .FQDN }}
      {{ end }}{{ end -}}
