# A script has --root "$CARD/", and the variable is empty. Its manifest removes the host keys of an image.
# Right: ccm refuses, and the laptop keeps its key.
touch /srv/host_key; CARD=''
manifest <<'END'
- file: [{/srv/host_key: {ensure: absent, control: {if: "lookup('facts.offline', false)"}}}]
END
refuses 1 'running system' --root "$CARD/" m.yaml
[ -e /srv/host_key ] || fail "the laptop has lost its key"
