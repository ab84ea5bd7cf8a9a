# A role empties a list, from whose first item a shared file builds a value. An inner role lists that file again.
# Right: the run works. It warns only if the outdated value was not replaced.
echo 'data: {servers: [a]}' >base.yaml
echo 'data: {dns: {first: "{{ Data.servers[0] }}"}}' >built.yaml
lists() { manifest "$1" <<<"- $2"; printf '  strict: true\n  shared_data: [%s]\n' "$3" >>"$1"; }
lists m.yaml 'apply: [middle.yaml: {}]' 'base.yaml, built.yaml'
lists middle.yaml 'apply: [inner.yaml: {}]' group.yaml
lists inner.yaml 'file: [/srv/a: {ensure: present, content: "{{ Data.dns.first }}"}]' 'base.yaml, built.yaml'

echo 'data: {servers: [], dns: {first: none}}' >group.yaml
works; has_text /srv/a none; exits 1 grep 'earlier value' out.txt || fail "a warning for a replaced value"
echo 'data: {servers: [], dns: {port: 53}}' >group.yaml
refuses 0 'dns keeps its earlier value'; has_text /srv/a a
