# Roles list files again, or get parameters, and read no value that this makes stale. A level is for a fact of other machines.
# Right: the values below, without a warning.
. "$LIB/slips.sh"
cat >all.yaml <<<'data: {domain: example.org, admins: [guest]}'
cat >mail.yaml <<<'data: {relay: "mail.{{ Data.domain }}"}'
cat >dmz.yaml <<<'data: {relay: smarthost, admins: [ops]}'
cat >own.yaml <<<'data: {port: 22}'
role() { cat >$1.yaml <<<"ccm: {shared_data: [$2], resources: [file: [/srv/$1: {ensure: present, content: '$3'}]]}"; }
role a mail.yaml '{{ Data.relay }}'; role b 'all.yaml, own.yaml' '{{ Data.domain }}:{{ Data.port }}'; role c '' '{{ Data.domain }} {{ Data.relay }}'
cat >m.yaml <<'END'
hierarchy: {order: ["role:{{ lookup('facts.role', '') }}", "model:{{ Facts.model ?? '' }}"]}
overrides: {"role:web": {domain: web.example}, "model:pi": {domain: pi.example}}
ccm: {strict: true, shared_data: [all.yaml, mail.yaml, dmz.yaml], resources: [apply: [a.yaml: {}, b.yaml: {}, c.yaml: {data: {domain: lab}}]]}
END
applies; lacks level=WARN; has_text /srv/a smarthost; has_text /srv/b example.org:22; has_text /srv/c 'lab smarthost'
