# Two resources of a strict manifest undo each other, by mistake or for a temporary file.
# Right: the run and the dry run warn alike, and the advice for a temporary file works.
. "$LIB/slips.sh"
echo 'ccm: {resources: [file: [/srv/a: {ensure: present, content: "a\n"}], line: [b: {path: /srv/a, line: b}]]}' >role.yaml
sed 's/{resources/{strict: true, resources/' role.yaml >m.yaml
warns 'changes it twice'; warns 'changes it twice' --noop m.yaml
echo 'ccm: {strict: true, resources: [apply: [role.yaml: {noop: true}]]}' >m.yaml
applies; applies --noop m.yaml

manifest <<'END'
- file: [/srv/policy: {ensure: present}]
- exec: [cp /srv/policy /srv/seen: {}]
- file: [/srv/policy: {ensure: absent}]
END
echo '  strict: true' >>m.yaml
ends 0 ccm check m.yaml
advice="control: {if: \"fileExists('/srv/policy')\"}"
tr -d '\\' <out.txt | grep -qF -- "$advice" || fail "no advice in: $(cat out.txt)"
sed -i "s|absent}|absent, $advice}|" m.yaml
silent; [ -e /srv/seen ] && [ ! -e /srv/policy ] || fail "the temporary file has not come and gone"
