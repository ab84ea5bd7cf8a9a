# sops has encrypted YAML for an age key, and JSON for an ssh key.
# Right: both are read, also over ssh. A file that was changed or cut off is refused.
# Tier: system
. "$LIB/repository.sh"
need sops
target gate 2201; installed; repository
echo 'data: {key: hunter2-yaml}' >clear.yaml; echo '{"data": {"key": "hunter2-json"}}' >clear.json
sops --encrypt --age "$(age-keygen -y "$CCM_IDENTITY")" clear.yaml >repo/secrets/a.enc
mv ~/.ssh/id_ed25519.pub ssh.pub; cp ~/.ssh/id_ed25519 ssh.key
sops --encrypt --age "$(cat ssh.pub)" clear.json >repo/secrets/b.json
secrets '[secrets/a.enc]'; applies --debug --diff repo/gate.yaml; key_is hunter2-yaml; hides hunter2
applies --host gate --diff --hiera repo/secrets/b.json repo/gate.yaml; hides hunter2
[ "$(on gate cat /srv/key)" = hunter2-json ] || fail "the secret has not arrived"
busybox_system /disk; mkdir /disk/srv; applies --root /disk repo/gate.yaml
rm ~/.ssh/id_ed25519
CCM_IDENTITY=ssh.key refuses 1 'cannot decrypt repo/secrets/a.enc with sops' repo/gate.yaml
sed -i '1i more_unencrypted: 1' repo/secrets/a.enc; refuses 1 'MAC mismatch' repo/gate.yaml
sed -i '/^sops:/,$d' repo/secrets/a.enc; refuses 1 'is damaged' repo/gate.yaml
secrets '[secrets/b.json]'; CCM_IDENTITY=ssh.key applies repo/gate.yaml; key_is hunter2-json

sed -i 's/"mac": "ENC\[AES256_GCM,data:..../&AAAA/' repo/secrets/b.json
ends 0 ccm check repo/gate.yaml; CCM_IDENTITY=ssh.key ends 1 ccm check repo/gate.yaml
secrets '[secrets/a.enc]'
for format in dotenv INI binary; do
    { [ $format != INI ] || echo '[data]'; echo key=hunter2; } >clear
    sops --encrypt --age "$(age-keygen -y "$CCM_IDENTITY")" --{in,out}put-type=${format,,} clear >repo/secrets/a.enc
    refuses 1 "the $format format of sops" repo/gate.yaml
done
