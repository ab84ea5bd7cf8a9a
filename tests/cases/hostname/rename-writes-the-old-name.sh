# The user renames a board, and then makes a certificate for its host name, once.
# Right: the command gets the new name.
hostname raspberrypi; echo raspberrypi >/etc/hostname
manifest <<'END'
- hostname: [sensor1: {}]
- exec: [certificate: {provider: shell, command: "echo {{ Facts.host.info.hostname }} >/etc/name.crt", creates: /etc/name.crt}]
END
applies; has_text /etc/name.crt sensor1
