# Gives the login of --host another home. Its key, which the manifest does not list, stays in the old home.
# Right: the resource fails, as when `only_keys` would take the last key, and the login works.
# Tier: slow
. "$LIB/login.sh"
server 192.0.2.2
manifest role.yaml <<<'- file: [/srv/other: {ensure: directory}]'
manifest <<<$'- user: [ops: {home: /srv/ops}]\n- apply: [role.yaml: {}]'
refuses 4 'refusing to lock' --host gate --sudo --noop m.yaml
refuses 4 'refusing to lock' --host gate --sudo m.yaml
within 10 logs_in || fail "ops is locked out"
