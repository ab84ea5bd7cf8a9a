# A strict manifest applies an installed role by its absolute path. That role is not strict. It creates and removes a file in each run, as is usual for policy-rc.d.
# Right: it runs.
manifest role.yaml <<'END'
- file: [/srv/policy: {ensure: present}]
- exec: [cp /srv/policy /srv/seen: {}]
- file: [/srv/policy: {ensure: absent}]
END
cat >m.yaml <<<'ccm: {strict: true, resources: [apply: [/case/role.yaml: {}]]}'
applies; [ -e /srv/seen ] && [ ! -e /srv/policy ] || fail "the role has not run"
