# Overrides are named by serial number, and a key of `data` has an expression. YAML reads 0042 as 34, and no key is evaluated.
# Right: each stops the run with its place, unless it is allowed. Keys that print as written, and the placeholders of other programs, are silent.
. "$LIB/slips.sh"
cat >m.yaml <<'END'
data:
  domain: example.org
  sites: [{"www.{{ Data.domain }}": 8080}, {"${ lookup('facts.site') }": 1}]
hierarchy: {order: ["{{ lookup('facts.serial', '') }}"]}
overrides:
  0042: {domain: north}
ccm:
  strict: true
  resources:
    - file: [/srv/out: {content: "{{ Data.domain }} {{ toJSON(Data.sites) }}"}]
END
stop 'put it in quotes' m.yaml --fact serial=0042
for place in 'quotes.*m.yaml:6:3' 'not evaluated.*m.yaml:3:12' 'not evaluated.*m.yaml:3:45'; do grep -q "$place" out.txt || fail "no $place in $(cat out.txt)"; done
[ ! -e /srv/out ] || fail "the file is written"
sed 's/^ccm:$/&\n  allow_warnings: [changed-key, expression-in-key]/' m.yaml >allowed.yaml; silent allowed.yaml --fact serial=0042
grep -qF 'example.org' /srv/out && grep -qF 'www.{{ Data.domain }}' /srv/out || fail "the keys are read in another way"

sed -i 's/0042/"0042"/; 3c\  sites: {7: a, "0042": b, serial:0042: c, 0048: d, "${HOME}": e, "{{.Name}}": f}' m.yaml
silent m.yaml --fact serial=0042; grep -q '^north' /srv/out || fail "the override is not used"

# Many such keys hide no other error.
{ printf '%s\n' data: '  codes:'; printf '    0%o: a\n' {8..150}; echo '  x: "a {{ Data.missing }}"'; sed -n '/^ccm:/,$p' m.yaml | sed 's/Data.[a-z]*/Data.x/g'; } >many.yaml
ends 1 ccm check many.yaml; has Data.missing
