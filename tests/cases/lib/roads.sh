# A repository of two machines, for the cases that deliver it in several ways.
need age age-keygen
umask 022
mkdir -p repo/{data,roles/mail,hosts/nas,hosts/gate} /etc/choria/ccm/keys
age-keygen -o /etc/choria/ccm/identity 2>/dev/null
quietly ccm bundle keygen -s /case/key -p /etc/choria/ccm/keys/site.pub
echo 'data: {token: lantern-4471}' | age -e -i /etc/choria/ccm/identity -o repo/common.age
echo 'data: {domain: example.org, networks: [a, b]}' >repo/data/all.yaml
echo 'data: {relay: "mail.{{ Data.domain }}"}' >repo/data/derived.yaml
manifest repo/roles/mail/manifest.yaml <<'END'
- file: [/srv/mail: {ensure: present, mode: "0600", content: "{{ jet('mail.jet') }}"}]
END
echo 'data: {networks: [default]}' >>repo/roles/mail/manifest.yaml
echo '[[ Data.relay ]] [[ join(Data.networks, ",") ]] [[ Data.port ?? 25 ]] [[ Data.token ]]' >repo/roles/mail/mail.jet
echo 'data: {domain: nas.example, networks: [c]}' >repo/hosts/nas/manifest.yaml
for name in nas gate; do
    cat >>repo/hosts/$name/manifest.yaml <<'END'
ccm:
  strict: true
  shared_data: [../../data/all.yaml, ../../data/derived.yaml]
  secrets: [../../common.age]
  resources:
    - apply: [../../roles/mail: {}]
END
done
echo 'machines: {nas: {manifest: hosts/nas}, gate: {manifest: hosts/gate}}' >repo/mesh.yaml
# The content of /srv/mail on each machine.
NAS='mail.nas.example c 25 lantern-4471' GATE='mail.example.org a,b 25 lantern-4471'
# add NAME <<EOF: adds resources to the manifest of a machine.
add() { sed 's/^/    /' >>"/case/repo/hosts/$1/manifest.yaml"; }
# is WANTED GOT
is() { [ "$1" = "$2" ] || fail "wanted '$1', got '$2'"; }
# stops TEXT ARGUMENTS: ccm must exit with 1, and say that text.
stops() { ends 1 ccm "${@:2}"; grep -qF -- "$1" out.txt || fail "no '$1' in: $(cat out.txt)"; }
