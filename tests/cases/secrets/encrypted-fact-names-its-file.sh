# Several files supply facts, and two of them have an encrypted value that a manifest reads.
# Right: the error names the file that the value came from.
folder=/etc/choria/ccm/facts.d; mkdir -p $folder
echo 'db: {password: "ENC[AES256_GCM,data:one,type:str]"}' >$folder/10-db.yaml
echo 'db: {host: a}' >$folder/20-host.yaml
echo 'token: "ENC[AES256_GCM,data:two,type:str]"' >given.yaml
reads() { manifest <<<"- file: [/srv/out: {ensure: present, content: \"{{ $1 }}\"}]"; }
reads Facts.db.password; refuses 1 "facts.db.password is encrypted in $folder/10-db.yaml" --facts given.yaml --fact a=b m.yaml
ends 1 ccm check m.yaml; grep -qF "in $folder/10-db.yaml" out.txt || fail "the check: $(cat out.txt)"
reads 'toJSON(Facts.db)'; refuses 4 "in $folder/10-db.yaml" --info m.yaml
reads Facts.token; refuses 1 'facts.token is encrypted in given.yaml' --facts given.yaml m.yaml
reads Facts.db.host; applies --facts given.yaml m.yaml; has_text /srv/out a
