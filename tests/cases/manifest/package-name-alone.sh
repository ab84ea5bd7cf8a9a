# The user lists packages by name, and then tries a variable with a list.
# Right: each name means `NAME: {}`, in its place and with `defaults`. For the variable, the advice is `each`.
. "$LIB/strict.sh"
with() { strict 'data: {v: 3, tools: [less, curl]}' <<<"- package: [$1]"; }
with 'g++: {}, curl: {ensure: latest}, defaults: {ensure: absent}, "python{{ Data.v }}": {}'
ends 0 ccm apply --render m.yaml; mv out.txt long.txt; grep -q python3 long.txt || fail "nothing is rendered"
with 'g++, curl: {ensure: latest}, defaults: {ensure: absent}, "python{{ Data.v }}"'
ends 0 ccm apply --render m.yaml; cmp -s out.txt long.txt || fail "the two forms differ"
ends 0 ccm check m.yaml
with '"{{ Data.tools }}"'; refuses 1 '`each'
