# A role lists mail.yaml so that it also works alone. The machine's group has another domain, and sets the relay and TLS itself.
# Right: the role gets the group's values, without a warning.
. "$LIB/slips.sh"
cat >all.yaml <<<'data: {domain: example.org}'
cat >mail.yaml <<<'data: {relay: "mail.{{ Data.domain }}", tls: optional}'
cat >dmz.yaml <<<'data: {domain: dmz.example, relay: smarthost, tls: required}'
cat >role.yaml <<<'ccm: {shared_data: [mail.yaml], resources: [file: [/srv/a: {ensure: present, content: "{{ Data.relay }} {{ Data.tls }}"}]]}'
cat >m.yaml <<<'ccm: {strict: true, shared_data: [all.yaml, mail.yaml, dmz.yaml], resources: [apply: [role.yaml: {}]]}'
applies; lacks level=WARN; has_text /srv/a 'smarthost required'
