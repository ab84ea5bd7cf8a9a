# A role lists the file that builds its relay from the domain. The role above it has switched to the lab's domain.
# Right: the lab gets the lab's relay.
mkdir roles
cat >all.yaml <<<'data: {domain: example.org}'
cat >mail.yaml <<<'data: {relay: "mail.{{ Data.domain }}"}'
cat >lab.yaml <<<'data: {domain: lab.example}'
cat >roles/mail.yaml <<<'ccm: {shared_data: [../mail.yaml], resources: [file: ["/srv/{{ Data.domain }}": {ensure: present, content: "{{ Data.relay }}"}]]}'
cat >roles/lab.yaml <<<'ccm: {shared_data: [../lab.yaml], resources: [apply: [mail.yaml: {}]]}'
cat >m.yaml <<<'ccm: {strict: true, shared_data: [all.yaml, mail.yaml], resources: [apply: [roles/lab.yaml: {}]]}'
applies; has_text /srv/lab.example mail.lab.example

# The new value still cannot see a secret.
cat >all.yaml <<<'data: {domain: example.org, password: changeme}'
cat >mail.yaml <<<'data: {relay: "{{ Data.password }}@{{ Data.domain }}"}'
cat >private.yaml <<<'data: {password: k3Jx9qLm}'
sed -i 's/strict: true/&, secrets: [private.yaml]/' m.yaml
refuses 1 'which a secret sets'
