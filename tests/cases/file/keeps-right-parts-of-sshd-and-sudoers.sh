# sshd and visudo reject each of these steps, but the result is right: two repairs, a setting before its partner, and an include before its file.
# A note among the drop-ins is not read at all, and an own `validate` accepts a keyword of a later release.
# Right: all are written.
. "$LIB/local-sshd.sh"
need visudo; sshd_files; printf '%s\n' 'Wrong one' 'Wrong two' >>/etc/ssh/sshd_config
manifest <<'END'
- line:
    - defaults: {path: /etc/ssh/sshd_config}
    - one: {pattern: ^Wrong one, line: MaxAuthTries 3}
    - two: {pattern: ^Wrong two, line: X11Forwarding no}
    - command: {line: AuthorizedKeysCommand /usr/bin/true}
    - user: {line: AuthorizedKeysCommandUser nobody}
    - include: {path: /etc/sudoers, line: "@include /etc/sudoers.local"}
- file:
    - /etc/sudoers.local: {content: "daemon ALL=/bin/true\n", mode: "0440"}
    - /etc/sudoers.d/notes.txt: {content: "This folder is managed.\n", mode: "0440"}
    - /etc/ssh/sshd_config.d/README: {content: "This folder is managed.\n"}
END
applies; /usr/sbin/sshd -t && visudo -cq || fail "the result is refused"
manifest <<<'- file: [/etc/ssh/sshd_config.d/10-next.conf: {content: "LaterKeyword no\n", validate: true %}]'
applies; has_text /etc/ssh/sshd_config.d/10-next.conf 'LaterKeyword no'
