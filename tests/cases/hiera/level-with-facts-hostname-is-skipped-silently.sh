# A level reads `facts.hostname`, as other tools call it, with the default that the manual shows. No machine gets its overrides.
# Right: a warning names the real fact.
hostname gate
cat >m.yaml <<'END'
data: {listen: 0.0.0.0}
hierarchy: {order: ["host:{{ lookup('facts.hostname', '') }}"]}
overrides: {"host:gate": {listen: 127.0.0.1}}
ccm: {resources: [file: [/srv/a: {ensure: present, content: "{{ Data.listen }}"}]]}
END
applies; grep -q 'level=WARN.*host.info.hostname' out.txt || fail "no warning, and the file has $(cat /srv/a)"
ends 0 ccm hiera parse m.yaml; grep -q host.info.hostname out.txt || fail "hiera parse is silent"

. "$LIB/levels.sh"
level() {
    data='size: small' writes 'content: "{{ Data.size }}"'
    printf '%s\n' "hierarchy: {order: [\"host:{{ $1 }}\"]}" 'overrides: {"host:gate": {size: large}}' >>m.yaml
}
for fact in "Facts.hostname ?? ''" "lookup('facts.hostname', 'none')" "Facts.role ?? Facts.hostname ?? ''"; do
    level "$fact"; is plain host.info.hostname; wrote small
done
level "Facts['hostname'] ?? ''"; is silent ''
level 'Facts.hostname ?? Facts.host.info.hostname'; is silent ''; wrote large
level "Facts.hostname ?? ''"; is silent '' --fact hostname=other
level "Facts.hostname ?? '' }}\", \"host:{{ Facts.host.info.hostname"; is silent ''; wrote large
