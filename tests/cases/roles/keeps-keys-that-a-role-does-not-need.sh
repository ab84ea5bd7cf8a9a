# A caller has a key that only its role reads. The role has the same default, gets another value, or is skipped.
# Right: each run succeeds.
. "$LIB/first-change.sh"
manifest role.yaml <<<'- file: [/srv/port: {content: "{{ Data.port }}"}]'; echo 'data: {port: 80}' >>role.yaml
site 'data: {port: 80}' <<<'- apply: [role.yaml: {}]'; applies; has_text /srv/port 80
site 'data: {port: 81}' <<<'- apply: [role.yaml: {data: {port: 82}}]'; applies; has_text /srv/port 82
site 'data: {port: 81}' <<<'- apply: [role.yaml: {control: {if: "false"}}]'; applies; has_text /srv/port 82
