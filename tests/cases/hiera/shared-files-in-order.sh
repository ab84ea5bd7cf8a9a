# A later shared file extends a list under its own name, and data has a key called `derived`.
# Right: the list has both items, and `derived` is an ordinary key.
. "$LIB/counted.sh"
echo 'data: {nets: [a], derived: plain}' >all.yaml
echo "data: {nets: \"{{ concat(Data.nets, ['b']) }}\"}" >gate.yaml
strict <<'END'
- file:
    - /srv/out: {content: "{{ join(Data.nets, ' ') }} {{ Data.derived }}"}
END
echo '  shared_data: [all.yaml, gate.yaml]' >>m.yaml
applies; has_text /srv/out 'a b plain'
