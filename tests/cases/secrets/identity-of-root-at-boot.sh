# Root has its identity where docs/sites.md creates it. cloud-init and systemd start ccm without HOME, other init systems with HOME=/.
# Right: ccm finds the identity in root's home, as it finds the NATS context there.
need age age-keygen
mkdir -p ~/.config/choria/ccm
age-keygen -o ~/.config/choria/ccm/identity 2>/dev/null
echo 'data: {token: s3cret}' | age -r "$(age-keygen -y ~/.config/choria/ccm/identity)" -o nas.age
echo 'ccm: {secrets: [nas.age], resources: [file: [/srv/token: {ensure: present, content: "{{ Data.token }}"}]]}' >m.yaml
applies
for home in --unset=HOME HOME=/; do
    rm /srv/token
    ends 0 env "$home" ccm apply m.yaml
    has_text /srv/token s3cret
done
