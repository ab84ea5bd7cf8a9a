# One manifest serves the image and the board. Only the board makes its key, and a `file` gives the key its mode.
# Right: the image has no key, since an empty one satisfies `creates` for ever. The board makes one. A file that gets a line is private.
manifest <<'END'
- exec: [cp /etc/passwd /srv/key: {creates: /srv/key, control: {unless: "lookup('facts.offline', false)"}}]
- file: [/srv/key: {ensure: present, mode: "0600"}]
END
mkdir -p /opt/image/{etc,srv}; cp /etc/{passwd,group} /opt/image/etc/
applies --root /opt/image m.yaml
cp -a /opt/image/srv/. /srv/; applies
[ -s /srv/key ] || fail "the board's key is empty"
has_modes 600 /srv/key
echo '    - line: [/srv/key: {line: secret}]' >>m.yaml
applies --root /opt/image m.yaml; has_modes 600 /opt/image/srv/key
