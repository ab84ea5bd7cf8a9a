# A password goes into files and a command as JSON, HTML, a URL and base64.
# Right: it arrives, and the output hides it.
. "$LIB/repository.sh"
need jq; repository; encrypt gate.age 'data: {db: {password: "lantern&4471"}}'
echo '[[ json(Data.db) ]] [[ url(Data.db.password) ]] [[ html(Data.db.password) ]]' >all.jet
manifest <<'END'
- file:
    - /srv/app.json: {ensure: present, content: "{{ toJSON(Data.db) }}"}
    - /srv/all: {ensure: present, content: "{{ jet('all.jet') }}"}
- exec: {name: "login-{{ Item }}", each: ["a:", "an:", "ann:"], command: "true {{ toBase64(Item + Data.db.password + '!') }}"}
- exec: [whole: {command: "true {{ toBase64(Data.db.password) }}"}]
END
applies --info --diff --hiera repo/secrets/gate.age m.yaml
[ "$(jq -r .password /srv/app.json)" = 'lantern&4471' ] || fail "the password has not arrived"
says 'true REDACTED'; hides lantern
for part in lanter antern 'ntern&'; do hides "$(printf %s "$part" | base64)"; done
