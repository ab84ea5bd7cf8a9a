# A list is copied before it grows. A role sets its own domain, and lists a shared file to build from it.
# Right: guests are not trusted, and the role's own data wins.
. "$LIB/first-change.sh"
echo 'data: {nets: [office], domain: example.org}' >a.yaml
echo 'data: {trusted: "{{ Data.nets }}"}' >b.yaml
echo 'data: {nets: "{{ concat(Data.nets, [`guests`]) }}"}' >c.yaml
echo 'data: {relay: "mail.{{ Data.domain }}"}' >mail.yaml
manifest role.yaml <<<'- file: [/srv/relay: {content: "{{ Data.relay }}"}]'
printf '%s\n' '  shared_data: [mail.yaml]' 'data: {domain: guest.example}' >>role.yaml
site $'  shared_data: [a.yaml, b.yaml, c.yaml, mail.yaml]\ndata: {domain: gate.example}' <<'END'
- file: [/srv/trusted: {content: "{{ join(Data.trusted, ' ') }}"}]
- apply: [role.yaml: {}]
END
applies; has_text /srv/trusted office; has_text /srv/relay mail.guest.example
