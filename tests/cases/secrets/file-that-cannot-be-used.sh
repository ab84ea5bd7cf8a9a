# A file of secrets is missing, damaged, empty, or for another key.
# Right: nothing changes, and the error names the file but no value.
. "$LIB/repository.sh"
repository
file=repo/secrets/gate.age; cp $file good.age
stops() { refuses 1 "$1" repo/gate.yaml; says gate.age; hides hunter2; [ ! -e /srv/key ] || fail "the key was written: $1"; }
age-keygen -o other 2>/dev/null
CCM_IDENTITY=other stops 'with age and the identity other: age: error: no identity matched'
(unset CCM_IDENTITY; rm -f ~/.ssh/id_ed25519; stops 'neither /etc/choria/ccm/identity nor') || exit
head -c -3 good.age >$file; stops 'cannot decrypt'
rm $file; stops 'no such file'; ends 1 ccm check repo/gate.yaml
: >$file; stops empty
encrypt gate.age ''; stops empty
encrypt gate.age 'key: hunter2'; stops 'has no data'; ends 1 ccm check repo/gate.yaml
refuses 1 'has no data' --hiera $file /checkout/examples/first
encrypt gate.age 'data: {key: "hunter2'; stops gate.age:1
encrypt gate.age 'data: {key: "hunter2{{ Facts.hunter2( }}"}'; stops gate.age:1
encrypt gate.age 'data: {key: "hunter2{{7}}"}'; stops 'would be evaluated'
encrypt gate.age $'data: {a: b}\nkey: hunter2'; stops 'unknown top-level key'
encrypt gate.age 'data: {key:hunter2}'; stops 'without a value'
encrypt gate.age 'overrides: {gate: {key: hunter2}}'; stops 'has no data'
encrypt gate.age 'data: {key: *hunter2}'; stops gate.age:1
echo 'data: {key: "ENC[AES256_GCM,data:AA==,type:str]"}' >$file; stops 'is damaged'
echo 'sops: {version: 3.9.0}' >>$file
ends 1 env PATH=/nowhere /usr/local/bin/ccm apply repo/gate.yaml; says 'sops is not installed'
cp good.age $file; rm "$(command -v age)"; stops 'age is not installed'

for list in secrets/gate.age '["{{ Facts.x }}.age"]' '[https://127.0.0.1/x.age]' '[~]'; do
    secrets "$list"; refuses 1 'must be a list of paths' repo/gate.yaml
done
secrets '[secrets/gate.age]'
manifest <<<'- apply: [repo/gate.yaml: {}]'
refuses 4 'only the top manifest'; ends 1 ccm check m.yaml; says 'only the top manifest'
[ ! -e /srv/key ] || fail "a role has run without its secrets"
