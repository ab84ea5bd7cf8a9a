# Under `strict`, roles list files that their caller has loaded, to get other values than the caller on purpose.
# Right: as docs/data.md says, a role's own data wins, its files are built again, and another group starts from the base if it allows that.
cat >all.yaml <<<'data: {domain: example.org, db: local}'
cat >mail.yaml <<<'data: {relay: "mail.{{ Data.domain }}"}'
cat >production.yaml <<<'data: {db: production}'
cat >test.yaml <<<'data: {domain: test.example}'
writes() { echo "resources: [file: [/srv/$1: {ensure: present, content: '{{ Data.relay }} {{ Data.db }}'}]]"; }
cat >guest.yaml <<<"{data: {domain: guest.example}, ccm: {shared_data: [mail.yaml], $(writes guest)}}"
cat >copy.yaml <<<"ccm: {allow_warnings: [role-resets-value], shared_data: [all.yaml, test.yaml, mail.yaml], $(writes copy)}"
cat >m.yaml <<'END'
data: {domain: gate.example}
ccm: {strict: true, shared_data: [all.yaml, mail.yaml, production.yaml], resources: [apply: [guest.yaml: {}, copy.yaml: {}]]}
END
applies; has_text /srv/guest 'mail.guest.example production'; has_text /srv/copy 'mail.test.example local'
ends 0 ccm check m.yaml
