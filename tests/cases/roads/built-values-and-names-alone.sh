# A shared file builds values from the machine's name and from a secret. A role lists packages by name, and builds one of the names.
# Right: each road gives the same machine, and shows no form of the secret. Without the key, the check says what it has left out.
# Tier: slow
. "$LIB/apt.sh"
empty_apt; deb main tool 1; deb main relay-nas 1; publish main
mv /srv/main /opt/main; sed -i s,/srv,/opt, /etc/apt/sources.list; quietly apt-get update
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
. "$LIB/ssh.sh"
SETUP='umount /srv' target nas 2201; installed; server
ln -s /usr/bin/{apt,dpkg}* /opt/box/
cat >repo/data/all.yaml <<'END'
data:
  login: "{{ upper(Data.token) }}@{{ Data.domain }}"
  domain: "{{ Data.box }}.example"
  box: none
END
cat >repo/nas.yaml <<'END'
data: {box: "{{ Facts.host.info.hostname }}"}
ccm: {strict: true, shared_data: [data/all.yaml], secrets: [common.age], resources: [apply: [role.yaml: {}]]}
END
manifest repo/role.yaml <<'END'
- package: [tool, "{{ Data.program }}"]
- file: [/srv/login: {content: "{{ Data.login }}"}]
END
echo 'data: {program: "relay-{{ Data.box }}"}' >>repo/role.yaml
echo 'machines: {nas: {manifest: nas.yaml}}' >repo/mesh.yaml
hides() { exits 1 grep -ri lantern "$@" || fail "the secret is shown"; }
# delivers ARGUMENTS: this call of ccm sets the machine up. Its work is then removed.
delivers() {
    echo "ccm $*" >&2
    ends 0 ccm "$@"; hides out.txt
    has_text /srv/login LANTERN-4471@nas.example
    is 'relay-nas tool' "$(dpkg-query -W -f '${Package} ' | xargs)"
    rm /srv/login; quietly dpkg --purge tool relay-nas
}

ends 0 ccm check repo/nas.yaml; hides out.txt
mv /etc/choria/ccm/identity .
ends 0 ccm check repo/nas.yaml; shows 'not checked.*cannot decrypt'; shows 'not checked.*/srv/login'
mv identity /etc/choria/ccm/

ends 0 ccm hiera parse --explain --host nas repo/nas.yaml; hides out.txt
shows '^domain = "nas.example" .*all.yaml:3'; shows '^login = [^@]*REDACTED[^@]*all.yaml:2'
delivers apply --diff --host nas repo/nas.yaml
delivers mesh push --mesh repo/mesh.yaml

hostname nas
quietly ccm bundle create repo/nas.yaml -o stick.ccm --key key
delivers apply --diff stick.ccm
quietly ccm mesh publish FLEET --mesh repo/mesh.yaml --key key
echo '{manifests: [obj://FLEET/nas], report: kv://FLEET_STATUS, log_level: debug}' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 &
delivers mesh publish FLEET --mesh repo/mesh.yaml --key key --wait 4m
hides agent.log stick.ccm store /var/lib/ccm /opt/log/nas
