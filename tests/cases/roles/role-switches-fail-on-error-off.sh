# A site has `fail_on_error: true`, and its role says `false`. A command of the role fails.
# Right: the role goes on, and the run fails.
echo 'ccm: {fail_on_error: false, resources: [{exec: [{/bin/false: {}}]}, {file: [{/srv/after: {ensure: present}}]}]}' >role.yaml
echo 'ccm: {fail_on_error: true, resources: [{apply: [{role.yaml: {}}]}]}' >m.yaml
ends 4 ccm apply m.yaml
[ -e /srv/after ] || fail "the role has stopped"
