# A copy with `replace: false` and a later file give one path two modes. Right: the check warns.
mkdir d; echo a >d/a
manifest <<'E'
- file: [/srv/d: {ensure: directory, source: d, recurse: true, replace: false, mode: "0644"}]
- file: [/srv/d/a: {ensure: present, mode: "0600"}]
E
ends 0 ccm check m.yaml; grep -q resource-conflict out.txt || fail "no warning"
