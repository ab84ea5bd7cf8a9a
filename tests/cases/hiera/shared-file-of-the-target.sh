# `shared_data` has an absolute path, which is a file of the target. The laptop lacks that file.
# Right: the check lists the file as not checked, and `mesh push` uses the target's file. A run demands the file.
. "$LIB/ssh.sh"
target gate 2201
echo 'data: {name: "rack-{{ Data.rack }}"}' >later.yaml
site() { echo "ccm: {strict: true, shared_data: [$1], resources: [file: [/srv/rack: {ensure: present, content: '{{ Data.$2 }}'}]]}" >m.yaml; }
site '/srv/local.yaml, later.yaml' name; ends 0 ccm check m.yaml; says /srv/local.yaml
site /srv/local.yaml rack; ends 0 ccm check m.yaml; says /srv/local.yaml
refuses 1 /srv/local.yaml

echo 'machines: {gate: {manifest: m.yaml}}' >mesh.yaml
on gate sh -c 'echo "data: {rack: 7}" >/srv/local.yaml'
ends 0 ccm mesh push; has_text <(on gate cat /srv/rack) 7

# Other mistakes are still found.
sed -i 's/ensure: present/ensure: presnet/' m.yaml; ends 1 ccm check m.yaml; says presnet
