# New files get a private key of the machine without its final line break: as content, as a line and as a value.
# Right: only the owner can read the files, and the diff does not show the key, as without `trim`.
. "$LIB/secret-data.sh"
(umask 077; echo correct-horse >/etc/tunnel.key)
manifest <<'END'
- file:
    - /etc/tunnel.conf: {content: "PrivateKey = {{ trim(file('/etc/tunnel.key')) }}\n"}
    - /etc/tunnel.ini: {into: ini, values: {key: "{{ trim(file('/etc/tunnel.key')) }}"}}
- line: [/etc/tunnel.env: {line: "KEY={{ trim(file('/etc/tunnel.key')) }}", create: true}]
END
applies --diff m.yaml
if grep -q correct-horse out.txt; then fail "the diff shows the key"; fi
for ending in conf ini env; do is_private /etc/tunnel.$ending; done
