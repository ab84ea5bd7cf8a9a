# sops has encrypted the .env (shortened here), and Ansible's vault a fact. The manifest uses such a value.
# Right: naming the value refuses the run, any other read fails its resource, and the working password stays.
echo 'DB_PASSWORD=ENC[AES256_GCM,data:1BNUKMX51xnq,iv:5lQ4ve7ElMSSZ/8Hvbw=,tag:56/2M4cErvK5rzVXdLGyHA==,type:str]' >.env
printf 'db:\n  host: a\n  password: !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    3031323334\n' >facts.yaml
echo working >/srv/password
reads() { manifest <<<"- file: [/srv/password: {ensure: present, content: \"{{ $1 }}\"}]"; }
for read in Environ.DB_PASSWORD "lookup('env.DB_PASSWORD')" 'toBase64(Facts.db.password)'; do
    reads "$read"; refuses 1 'is encrypted' --facts facts.yaml m.yaml
done
for read in "toBase64(Environ['DB_' + 'PASSWORD'])" 'toJSON(Facts.db)'; do
    reads "$read"; refuses 4 'is encrypted' --facts facts.yaml m.yaml
done
grep -qx working /srv/password || fail "the password is now $(head -c 30 /srv/password)"
reads 'Data.password ?? Facts.db.host'; applies --facts facts.yaml m.yaml
