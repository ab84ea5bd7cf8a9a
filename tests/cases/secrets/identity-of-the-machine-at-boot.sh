# The machine's identity and facts are in /etc/choria/ccm. Root has others in its home, for work by hand. A unit starts ccm without HOME.
# Right: those of the machine are used.
need age age-keygen
for folder in /etc/choria/ccm ~/.config/choria/ccm; do mkdir -p $folder; age-keygen -o $folder/identity 2>/dev/null; done
echo 'stage: prod' >/etc/choria/ccm/facts.yaml; echo 'stage: test' >~/.config/choria/ccm/facts.yaml
echo 'data: {token: lantern}' | age -r "$(age-keygen -y /etc/choria/ccm/identity)" -o nas.age
manifest <<<'- file: [/srv/token: {ensure: present, content: "{{ Facts.stage }} {{ Data.token }}"}]'
echo '  secrets: [nas.age]' >>m.yaml
ends 0 env -u HOME ccm apply m.yaml
has_text /srv/token 'prod lantern'
