# A directory of defaults is copied with `replace: false`, and a `line` edits one of its files.
# Right: existing files and links keep their content and mode, missing ones arrive, and nothing conflicts.
mkdir -p defaults /srv/d
for name in mine new linked; do echo default >defaults/$name; done
echo mine >/srv/d/mine; chmod 664 /srv/d/mine; ln -s mine /srv/d/linked
manifest <<'END'
- file: [/srv/d: {ensure: directory, source: defaults, recurse: true, replace: false}]
- line: [/srv/d/new: {line: added}]
END
ends 0 ccm check --deny-warnings m.yaml
applies; stable
has_text /srv/d/mine mine; has_modes 664 /srv/d/mine; has_text /srv/d/new $'default\nadded'
[ -L /srv/d/linked ] || fail "the link is replaced"
sed -i 's/replace: false/&, mode: "0640"/' m.yaml
applies; stable; has_text /srv/d/mine mine; has_modes 640 /srv/d/mine
