# A user adds keywords that sshd_config may have several times, and one that only a Match block has so far.
# Right: no line is replaced, and nothing warns.
. "$LIB/slips.sh"
need sshd
printf 'Port 22\nAllowUsers root\nAcceptEnv LANG\nMatch User git\n  PasswordAuthentication yes\n' >/etc/ssh/sshd_config
manifest <<'END'
- line:
    - /etc/ssh/sshd_config:
        each: [Port 2222, AllowUsers second, AcceptEnv TZ, PasswordAuthentication no]
        line: "{{ Item }}"
        before: ^Match
END
applies; lacks level=WARN
[ "$(wc -l </etc/ssh/sshd_config)" = 9 ] || fail "a line was replaced"
