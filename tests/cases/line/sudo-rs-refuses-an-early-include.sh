# The user adds includes to /etc/sudoers, and writes their files next. visudo is that of sudo-rs.
# Right: all are written, as with the original sudo, and visudo accepts the result.
. "$LIB/sudo-rs.sh"
visudo_rs; echo 'root ALL=(ALL) ALL' >/etc/sudoers
manifest <<'END'
- line: [include: {path: /etc/sudoers, line: "@include /etc/sudoers.local"}]
- line: [folder: {path: /etc/sudoers, line: "@includedir /etc/sudoers.site"}]
- file: [/etc/sudoers.local: {content: "daemon ALL=/bin/true\n", mode: "0440"}]
- file: [/etc/sudoers.site: {ensure: directory}]
END
applies; [ "$(grep -c @include /etc/sudoers)" = 2 ] || fail "an include is missing"
ends 0 visudo -c -f /etc/sudoers
