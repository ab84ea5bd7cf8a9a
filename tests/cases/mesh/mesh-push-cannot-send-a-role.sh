# For a rolling update, the user lists the machines of a repository in a mesh, as docs/ssh.md says. A module applies a role.
# Right: `ccm mesh push` sends the role with its files, as `ccm apply --host` does.
. "$LIB/ssh.sh"
target nas 2201; installed
mkdir -p modules/web roles/web
echo 'machines: {nas: {modules: [web]}}' >mesh.yaml
echo 'resources: [apply: [roles/web: {}]]' >modules/web/module.yaml
manifest roles/web/manifest.yaml <<<'- file: [/srv/index.html: {ensure: present, source: index.html}]'
echo hello >roles/web/index.html
ends 0 ccm mesh check
ends 0 ccm mesh push --batch 1
[ "$(on nas cat /srv/index.html)" = hello ] || fail "the role was not applied"
