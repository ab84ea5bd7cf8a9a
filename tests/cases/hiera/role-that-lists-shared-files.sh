# A role lists a shared file of the site, so that it also works alone, or a shared file of its own.
# Right: in the first case the role sees the values of the group and the machine. A default that beats the machine is named.
. "$LIB/levels.sh"
mkdir data ssh
echo 'data: {ssh_port: 22, admins: [ops, guest]}' >data/all.yaml
echo 'data: {admins: [ops]}' >data/dmz.yaml
echo 'data: {unit: ssh}' >ssh/os.yaml
# site FILES [DATA [APPLY]]: the role lists these files and has this data. The machine has its own port.
site() {
    manifest ssh/manifest.yaml <<<"- file: [/srv/out: {ensure: present, content: \"{{ Data.ssh_port }} {{ join(Data.admins, ',') }}\"}]"
    printf '%s\n' "  shared_data: [$1]" "data: {${2-}}" >>ssh/manifest.yaml
    manifest <<<"- apply: [ssh: {${3-}}]"
    printf '%s\n' '  shared_data: [data/all.yaml, data/dmz.yaml]' 'data: {ssh_port: 2222}' >>m.yaml
}
site ../data/all.yaml; is silent ''; wrote '2222 ops'
applies ssh; wrote '22 ops,guest'
ln -s ../data/all.yaml ssh/all.yaml
site all.yaml 'banner: hello'; is silent ''; wrote '2222 ops'
site os.yaml; is silent ''; wrote '2222 ops'

site os.yaml 'ssh_port: 22'; is plain "ssh_port replaces the caller's own value"; wrote '22 ops'
site '../data/all.yaml, os.yaml'; is stop "ssh_port replaces the caller's own value"
grep -q "admins loses the caller's value" out.txt || fail "an error is missing"
site os.yaml 'ssh_port: 22' 'data: {ssh_port: "{{ Data.ssh_port }}"}'; is silent ''; wrote '2222 ops'
site os.yaml 'ssh_port: 22' 'data: {ssh_port: 22}'; is silent ''; wrote '22 ops'
site os.yaml 'admins: [root]'; is silent ''; wrote '2222 root'

# The resource reads only a value that is built from the machine's port.
echo 'data: {admins: ["root:{{ Data.ssh_port }}"]}' >ssh/os.yaml
site '../data/all.yaml, os.yaml'; sed -i 's/{{ Data.ssh_port }} //' ssh/manifest.yaml
is stop 'admins is built from ssh_port, whose value from the caller is replaced'
