# The secrets of nas lie in a folder that gate gets, and only gate is pushed. nas.yaml has a merge conflict, a wrong list, or Latin-1.
# Right: the push is refused and names nas.yaml, as --host does for invalid YAML with `secrets`.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
mkdir files; echo 'data: {password: "k3Jx9qLm"}' >files/nas.yaml; echo hello >files/motd
manifest gate.yaml <<<'- file: [/srv/files: {ensure: directory, source: files, recurse: true}]'
echo 'machines: {gate: {manifest: gate.yaml}, nas: {manifest: nas.yaml}}' >mesh.yaml
for text in '[files/nas.yaml]\n<<<<<<< HEAD' 'files/nas.yaml' '[files/nas.yaml] # caf\xe9'; do
    printf "ccm:\n  secrets: $text\n  resources: []\n" >nas.yaml
    ends 1 ccm mesh push --only gate; says nas.yaml
    has_text <(on gate ls /srv) ''
done
echo 'ccm: {secrets: [files/nas.yaml], resources: [flie: []]}' >nas.yaml
ends 0 ccm mesh push --only gate; has_text <(on gate ls /srv/files) motd
