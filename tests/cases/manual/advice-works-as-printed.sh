# The user follows the help, the guide, and the hints for Ansible's `when` and for a module.
# Right: the help's command runs only after a change, the guide's manifest has all its files, and the hints lead to what works.
. "$LIB/slips.sh"
{ echo '- file: [/etc/hosts: {into: block, content: "10.7.0.1 nas\n"}]'; ccm help manifest | sed -n '/^    - exec:/,/^$/s/^    //p'; } | manifest
grep -q subscribe m.yaml || fail "setup: the help has no such example"
applies; stable

awk '/^```/ { file = NF == 2 && $2 ~ /\./ ? $2 : ""; next } file { print >file }' /checkout/docs/guide.md
awk '/^```/ { if (text ~ /- package:/) printf "%s", text; text = ""; next } { text = text $0 "\n" }' /checkout/docs/guide.md >>site.yaml
grep -q chrony site.yaml || fail "setup: the guide has no such step"
ends 0 ccm check site.yaml

write() { printf -- '- file:\n    - /srv/a:\n        content: a\n        %s\n' "$1" | manifest; }
for row in "when: Facts.host.info.os in ['linux', 'freebsd']" "unless: lookup('facts.site', '') == 'x'"; do
    write "$row"; refuses 1 control
    form=$(grep -o 'control: {[^`]*}' out.txt)
    write "${form/EXPRESSION/${row#*: }}"; applies; rm /srv/a || fail "the file is skipped with $form"
done

printf '%s\n' facts: '  peers: {path: /etc/peers, template: "{{ range .Machines }}{{ .Address }}{{ end }}"}' >module.yaml
ends 1 ccm check module.yaml; has 'ccm mesh'
