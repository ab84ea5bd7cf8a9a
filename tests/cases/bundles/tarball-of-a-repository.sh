# A repository is packed whole, by tar, by git and with the stray files of macOS.
# Right: ccm does not guess the machine. --manifest gives what the folder gives, also with --root and --host.
# Tier: slow
. "$LIB/ssh.sh"
need git age age-keygen
mkdir -p repo/{hosts/{gate,nas},roles/mail} /etc/choria/ccm
quietly age-keygen -o /etc/choria/ccm/identity
echo 'data: {token: lantern}' | age -r "$(age-keygen -y /etc/choria/ccm/identity)" -o repo/all.age
manifest repo/roles/mail/manifest.yaml <<<'- file: [/srv/mail: {ensure: present, content: "{{ Data.name }} {{ Data.token }}"}]'
for name in gate nas; do
    echo "ccm: {secrets: [../../all.age], resources: [apply: [../../roles/mail: {data: {name: $name}}]]}" >repo/hosts/$name/manifest.yaml
done
tar czf hosts.tgz repo/hosts
echo 'ccm: {secrets: [all.age], resources: [apply: [roles/mail: {data: {name: flat}}]]}' >repo/flat.yaml
tar czf flat.tgz repo/flat.yaml repo/roles
tar czf tar.tgz repo
tar czf dot.tgz -C repo .
git -C repo init -q && git -C repo add . && tree=$(git -C repo write-tree)
git -C repo archive -o ../git.tgz "$tree"
git -C repo archive --prefix=site-1.2/ -o ../prefix.tgz "$tree"
printf '\0\5\26\7' | tee ._repo .DS_Store repo/._flat.yaml >repo/hosts/nas/._manifest.yaml
tar czf mac.tgz ._repo .DS_Store repo

for archive in *.tgz; do refuses 1 --manifest "$archive"; done
for name in hosts/nsa hosts '' ../flat.yaml "$PWD/repo/flat.yaml"; do refuses 1 'has no manifest' tar.tgz --manifest "$name"; done
refuses 1 'only for a tarball' repo/flat.yaml --manifest hosts/nas
[ ! -e /srv/mail ] || fail "a refused run has changed the machine"
rm -r repo

for archive in {tar,dot,git,prefix,mac}.tgz; do
    works "$archive" --manifest hosts/nas; has_text /srv/mail 'nas lantern'
    works "$archive" --manifest flat.yaml; has_text /srv/mail 'flat lantern'
done
applies - --manifest repo/hosts/gate/manifest.yaml <tar.tgz; has_text /srv/mail 'gate lantern'
busybox httpd -p 127.0.0.1:8080; listens 8080
applies http://127.0.0.1:8080/git.tgz --manifest ./hosts/nas/; has_text /srv/mail 'nas lantern'

busybox_system image; mkdir image/srv
applies tar.tgz --manifest hosts/nas --root image; has_text image/srv/mail 'nas lantern'
target gate 2201; installed; ln -s "$(command -v age)" /opt/box/
applies tar.tgz --manifest hosts/gate --host gate; has_text <(on gate cat /srv/mail) 'gate lantern'
