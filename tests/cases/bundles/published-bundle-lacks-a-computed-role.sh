# A machine's manifest applies a list of roles by their paths, so its bundle would lack them.
# Right: `mesh publish` and `mesh check` name the role, and only warn, since a machine may choose another folder. With a leading folder, both are silent.
. "$LIB/nats-server.sh"
server
mkdir -p roles/web; manifest roles/web/manifest.yaml <<<'- file: [/srv/web: {ensure: present, content: web}]'
manifest nas.yaml <<<'- apply: ["{{ Item }}": {each: [roles/web]}]'
echo 'machines: {nas: {manifest: nas.yaml}}' >mesh.yaml
quietly ccm bundle keygen -s key -p key.pub
names_role() { grep -qF 'roles/web would not be sent' out.txt; }
ends 0 ccm mesh publish FIRST --key key; grep -i warn out.txt | grep -qF roles/web && names_role || fail "publish: $(cat out.txt)"
ends 0 ccm mesh check; names_role || fail "check: $(cat out.txt)"
# A role under `control` gets the same warning.
manifest nas.yaml <<<'- apply: ["{{ Item }}": {each: [roles/web], control: {if: Facts.host.info.os == "linux"}}]'
ends 0 ccm mesh publish OTHER --key key; names_role || fail "under control: $(cat out.txt)"
manifest nas.yaml <<<'- apply: ["roles/{{ Item }}": {each: [web]}]'
for call in check 'publish FLEET --key key'; do ends 0 ccm mesh $call; exits 1 names_role || fail "$call: $(cat out.txt)"; done
applies obj://FLEET/nas.ccm --node nas --key key.pub
has_text /srv/web web

# A command builds the folder on the machine, and the local copy is ignored.
mkdir -p site/dist; touch site/dist/a; echo dist >site/.ccmignore
echo 'machines: {nas: {manifest: site/manifest.yaml}}' >mesh.yaml
manifest site/manifest.yaml <<'END'
- exec: ["mkdir dist; echo new >dist/a": {provider: shell}]
- file: [/srv/built: {ensure: directory, recurse: true, source: "{{ Item }}", each: [dist]}]
END
ends 0 ccm mesh publish BUILT --key key
applies obj://BUILT/nas.ccm --node nas --key key.pub; has_text /srv/built/a new
