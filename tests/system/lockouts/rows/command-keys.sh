# A command empties the operator's keys and opens the home directory. Each alone stops the login.
boots=yes
before() {
    with_address
    manifest <<'END'
- exec:
    - "sh -c 'echo >/root/.ssh/authorized_keys; chmod 777 /root /root/.ssh'": {undo: "true"}
END
}
