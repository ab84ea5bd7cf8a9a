# A module renders a template of the repository. `ccm mesh apply` writes the right file, and the user goes on to `ccm mesh push`.
# Right: the machine gets the same file.
. "$LIB/ssh.sh"
target nas 2201; installed
mkdir -p modules/app
echo 'machines: {nas: {modules: [app]}}' >mesh.yaml
echo 'port {{ 8000 + 80 }}' >modules/app/app.conf
cat >modules/app/module.yaml <<'END'
resources:
  - file: [/srv/app.conf: {ensure: present, content: "{{ template('modules/app/app.conf') }}"}]
END
ends 0 ccm mesh apply --node nas
[ "$(cat /srv/app.conf)" = 'port 8080' ] || fail "setup: mesh apply writes $(cat /srv/app.conf)"
ends 0 ccm mesh push
[ "$(on nas cat /srv/app.conf)" = 'port 8080' ] || fail "exit 0, and the file holds: $(on nas cat /srv/app.conf)"
