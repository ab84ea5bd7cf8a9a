# A new line of sshd_config follows a `Match` line in the manifest. The user selects only the new line.
# Right: as in a whole run, it goes into the block. sshd allows empty passwords for that user only.
need sshd ssh-keygen
mkdir -p /run/sshd; quietly ssh-keygen -q -t ed25519 -N '' -f key
printf 'Port 22\nMatch User backup\nX11Forwarding no\n' >/etc/ssh/sshd_config
manifest <<'END'
- line:
    - block: {path: /etc/ssh/sshd_config, line: Match User backup}
    - empty: {path: /etc/ssh/sshd_config, line: PermitEmptyPasswords yes}
END
applies m.yaml --select 'line#empty'
allows() { sshd -T -h "$PWD/key" -C "user=$1,host=h,addr=127.0.0.1" | sed -n 's/^permitemptypasswords //Ip'; }
[ "$(allows backup) $(allows root)" = 'yes no' ] || fail "the line has left its block: $(cat /etc/ssh/sshd_config)"
