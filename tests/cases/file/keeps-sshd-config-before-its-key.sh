# On a new machine, /run/sshd is missing, and the configuration names a host key that a later command makes.
# Right: the file is written.
. "$LIB/local-sshd.sh"
sshd_files; rmdir /run/sshd
manifest <<'END'
- file: [/etc/ssh/sshd_config: {content: "HostKey /etc/ssh/site\n"}]
- exec: ['ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/site': {creates: /etc/ssh/site}]
END
applies; has_text /etc/ssh/sshd_config 'HostKey /etc/ssh/site'
