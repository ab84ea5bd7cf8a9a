# Over ssh, root gets a shell that a later resource brings.
# Right: the run succeeds, and the login works.
. "$LIB/local-sshd.sh"
server; manifest <<'END'
- user: [root: {shell: /usr/local/bin/ash}]
- link: [/usr/local/bin/ash: {target: /bin/sh}]
END
applies --host box m.yaml; grep -q '^root:.*/ash$' /etc/passwd && logs_in || fail "no login with the new shell"
