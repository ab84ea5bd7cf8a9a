# A role lists all.yaml and its own defaults. The machine's group has taken `guest` out of the administrators.
# Right: a plain warning says that the role gets the `admins` of all.yaml again. The order itself is promised.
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
applies; grep -q 'level=WARN.*admins' out.txt || fail "no warning, and the role has written $(cat /srv/ssh)"
