# A group's shared file names the group's secrets, or further shared files, below `ccm`. Only a manifest can do that.
# Right: an error if a resource reads a value of such a file, unless the manifest lists the file too.
. "$LIB/levels.sh"
mkdir data
echo 'data: {password: "k3Jx9qLm"}' >data/private.yaml
echo 'data: {zone: north, user: base}' >data/base.yaml
echo 'age-encryption.org/v1' >data/private.age
# site KEY LIST [LINE]: m.yaml writes that key, and the group's file has that list.
site() {
    printf '%s\n' 'data: {password: changeme, user: app}' "ccm: {$2}" >data/group.yaml
    data='' writes "content: '{{ $1 }}'"
    sed -i "s|^data:|  shared_data: [data/group.yaml]\n  ${3-}\n&|" m.yaml
}
site Data.password 'secrets: [private.yaml]'; is stop group.yaml:2
exits 1 grep k3Jx9qLm ./*.txt || fail "the secret is shown"
site Data.password 'secrets: [data/private.yaml]'; is stop 'list it in the manifest'
site Data.user 'secrets: [private.yaml]'; is silent ''
site Data.password 'secrets: [private.yaml]' 'secrets: [data/private.yaml]'; is silent ''; wrote k3Jx9qLm
site Data.password 'secrets: [private.yaml]'; is silent '' --hiera data/private.yaml
site 'Data.zone ?? 1' 'shared_data: [base.yaml]'; is stop 'base.yaml is not loaded'
site Data.user 'shared_data: [base.yaml]'; is silent ''
# The keys of an encrypted file are not known.
site Data.user 'secrets: [private.age]'; is plain 'private.age is not loaded'
