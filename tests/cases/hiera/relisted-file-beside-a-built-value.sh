# A role changes a shared key, and its own role lists a file again. That file has an absolute path or a level, and reads a built value.
# Right: the file follows the changed key, and does not see its own earlier result.
# lists MANIFEST FILES RESOURCE
lists() { manifest "$1" <<<"- $3"; echo "  shared_data: [$2]" >>"$1"; }
# gives FILES TEXT: the top manifest and the inner role both list these files.
gives() {
    lists m.yaml "all.yaml, $1" 'apply: [outer.yaml: {}]'; echo 'data: {port: 80}' >>m.yaml
    lists outer.yaml two.yaml 'apply: [inner.yaml: {}]'
    lists inner.yaml "$1" 'file: [/srv/out: {content: "{{ Data.out }}"}]'
    applies; has_text /srv/out "$2"
}
echo 'data: {n: 2}' >two.yaml
echo 'data: {n: 1, out: "p{{ Data.port ?? 80 }}"}' >all.yaml
echo 'data: {out: "{{ Data.out }}-{{ Data.n }}"}' >/srv/local.yaml
gives /srv/local.yaml p80-2
echo 'data: {out: "{{ Data.out }}+x"}' >later.yaml
gives '/srv/local.yaml, later.yaml' p80-2+x
# The role lists only the first of the two files.
echo 'data: {out: "{{ Data.out }}-{{ Data.n }}", other: "z{{ Data.n }}"}' >/srv/local.yaml
lists inner.yaml /srv/local.yaml 'file: [/srv/out: {content: "{{ Data.other }}"}]'
applies; has_text /srv/out z2

# A file cannot follow the key. What is built from its old value gets a warning, unless that value is replaced first.
echo 'data: {n: 1, sizes: [a, b]}' >all.yaml
echo 'data: {app: {size: "{{ Data.sizes[Data.n] }}"}}' >size.yaml
echo 'data: {sizes: [a, b, c]}' >more.yaml
echo 'data: {app: {size: big}}' >fixed.yaml
echo 'data: {out: "{{ Data.app.size }}"}' >later.yaml
gives 'size.yaml, more.yaml, later.yaml' b
grep -q 'out keeps its earlier value' out.txt || fail "no warning about the old value"
gives 'size.yaml, more.yaml, fixed.yaml, later.yaml' big
exits 1 grep 'earlier value' out.txt || fail "a warning about a replaced value"

echo 'data: {n: 1, out: none, app: {stage: live, port: "{{ Data.port ?? 80 }}"}}' >all.yaml
echo "data: {app: {stage: \"{{ Data.n == 1 ? 'live' : 'test' }}\"}}" >stage.yaml
cat >levels.yaml <<'EOF'
hierarchy: {order: ["{{ Data.app.stage }}"]}
overrides: {live: {out: "live{{ Data.n }}"}, test: {out: "test{{ Data.n }}"}}
EOF
gives 'stage.yaml, levels.yaml' test2
