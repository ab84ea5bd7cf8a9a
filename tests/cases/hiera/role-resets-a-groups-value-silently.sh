# A role lists all.yaml and its own defaults. The machine's group has taken `guest` out of the administrators.
# Right: the run stops, since the role would get the `admins` of all.yaml again. A manifest can allow that order.
mkdir data ssh
cat >data/all.yaml <<<'data: {admins: [ops, guest]}'
cat >data/dmz.yaml <<<'data: {admins: [ops]}'
cat >ssh/defaults.yaml <<<'data: {ssh_port: 22}'
cat >ssh/manifest.yaml <<'END'
ccm:
  shared_data: [../data/all.yaml, defaults.yaml]
  resources: [file: [/srv/ssh: {ensure: present, content: "{{ Data.ssh_port }} {{ join(Data.admins, ',') }}"}]]
END
cat >m.yaml <<<'ccm: {strict: true, shared_data: [data/all.yaml, data/dmz.yaml], resources: [apply: [ssh: {}]]}'
refuses 1 "admins loses the caller's value"; [ ! -e /srv/ssh ] || fail "the role has written $(cat /srv/ssh)"
# The word `data` in a text is not a read of the earlier values.
cat >data/all.yaml <<<"data: {admins: [ops, guest], test: '[[ -d /srv/data ]]'}"
refuses 1 "admins loses the caller's value"
cat >data/all.yaml <<<"data: {admins: [ops, guest], home: '{{ \"/srv/data/\" + \"ops\" }}'}"
refuses 1 "admins loses the caller's value"
sed -i 's/strict: true/&, allow_warnings: [role-resets-value]/' m.yaml; applies; has_text /srv/ssh '22 ops,guest'
