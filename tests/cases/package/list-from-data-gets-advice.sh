# After `package: [a, b]`, the user takes that list from the data.
# Right: the error advises `each`, in a spelling that ccm accepts.
. "$LIB/strict.sh"
strict 'data: {tools: [bash, sed]}' <<<'- package: "{{ Data.tools }}"'
advice='package: {each: "{{ Data.tools }}", name: "{{ Item }}"}'
ends 1 ccm check m.yaml; grep -qF -- "$advice" out.txt || fail "other advice: $(head -1 out.txt)"
strict 'data: {tools: [bash, sed]}' <<<"- $advice"
applies m.yaml --noop; grep -q 'package#sed' out.txt || fail "sed is not managed"
