# Templates of all languages read a secret: by name, in a loop, through a function, built data, `each` and a role. Others read only its neighbours.
# Right: exactly the files that have read a secret are closed, and the change says why.
(umask 077; echo 'data: {password: correct-horse, pin: 471108, pins: [11223344], float: 1234.5678, short: ab, db: {login: admin}, users: [{name: ann, hash: sesame-1}], tokens: [token-one]}' >secrets.yaml)
mkdir -p jet go role /srv/closed /srv/open
n=0; for code in 'Data.password' 'upper(Data.db.login)' 'Data.pin' 'json(Data.db)' 'Data.db | json' 'toJSON(Data.db)' 'lookup("data.password")' \
    'range Data.tokens ]][[ . ]][[ end' 'range _, u := Data.users ]][[ u.hash ]][[ end'; do n=$((n + 1)); echo "[[ $code ]]" >jet/closed$n; done
for code in 'Data.user' 'Data.db.host' 'len(Data.tokens)' 'render("_partials/head", .)'; do n=$((n + 1)); echo "[[ $code ]] admin" >jet/open$n; done
mkdir jet/_partials; echo '[[ Data.user ]]' >jet/_partials/head
for code in '.Data.password | b64enc' 'index .Data "password"' 'get .Data "password"' '.Data.pin' 'toJson .Data.db' 'join "," .Data.tokens' 'print .Data.db' \
    'range $k, $v := .Data.db }}{{ $v }}{{ end' 'range .Data.tokens }}{{ . }}{{ end' '(pick .Data "password").password' \
    'index (merge (dict) .Data.db) "login"' 'join "," (toStrings .Data.users)' 'join "," (sortAlpha .Data.pins)' '.Data.float' '.Data.pins'; do n=$((n + 1)); echo "{{ $code }}" >go/closed$n; done
for code in '.Data.user' 'index .Data "user"' 'get .Data.db "host"' 'hasKey .Data "password"' 'get .Data "missing"' \
    'index (merge (dict) .Data.db) "host"' 'join "," (keys .Data.db)' 'join "-" (splitList "," .Data.user)'; do n=$((n + 1)); echo "{{ $code }}" >go/open$n; done
echo '{{ Data.password }}' >one.templ
manifest role/manifest.yaml <<'END'
- file:
    - /srv/closed/passed: {content: "{{ Data.passed }}"}
    - /srv/closed/joined: {content: "{{ Data.joined }}"}
    - /srv/closed/member: {content: "{{ Data.conn.login }}"}
    - /srv/closed/of-role: {content: "{{ Data.password }} {{ Data.url }}"}
    - /srv/closed/shared: {content: "{{ Data.url }}"}
    - /srv/open/member: {content: "{{ Data.conn.host }} {{ Data.plain }}"}
END
echo 'data: {passed: , joined: , conn: , plain: }' >>role/manifest.yaml
echo 'data: {url: "https://a:{{ Data.password }}@b"}' >all.yaml
manifest <<'END'
- file:
    - /srv/closed/short: {content: "{{ Data.short }}"}
    - /srv/closed/upper: {content: "{{ upper(Data.password) }}"}
    - /srv/closed/json: {content: "{{ toJSON(Data.db) }}"}
    - /srv/closed/join: {content: "{{ join(Data.tokens, ',') }}"}
    - /srv/closed/lookup: {content: "{{ lookup('data.db.login') }}"}
    - /srv/closed/template: {content: "{{ template('one.templ') }}"}
    - /srv/closed/built: {content: "{{ Data.dsn }}"}
    - /srv/closed/same: {content: "{{ Data.same }}"}
    - /srv/closed/values: {into: json, values: {db: "{{ Data.db }}"}}
    - /srv/closed/block: {into: block, content: "{{ Data.password }}"}
    - "/srv/closed/item{{ Key }}": {each: "{{ Data.tokens }}", content: "{{ Item }}"}
    - "/srv/closed/{{ Item.name }}": {each: "{{ Data.users }}", content: "{{ Item.hash }}"}
    - "/srv/open/key{{ Key }}": {each: "{{ Data.tokens }}", content: "{{ Key }}"}
    - /srv/open/user: {content: "{{ Data.user }} {{ Data.db.host }} {{ Data.greeting }}"}
    - /srv/open/branch: {content: "{{ Data.user == 'x' ? Data.password : 'none' }}"}
    - /srv/open/condition: {content: x, control: {if: 'Data.password != ""'}}
- line: [/srv/closed/line: {line: "key {{ Data.password }}", create: true}]
- scaffold:
    - /srv/jet: {source: jet}
    - /srv/go: {source: go, engine: go}
    - /srv/own: {source: own, data: {inner: "x{{ Data.password }}"}}
- apply: [role: {data: {passed: "{{ Data.password }}", joined: "a{{ Data.password }}", conn: "{{ Data.db }}", plain: "{{ Data.user }}"}}]
END
mkdir own; echo '[[ Data.inner ]]' >own/closed
cat >>m.yaml <<'END'
  secrets: [secrets.yaml]
  shared_data: [all.yaml]
data: {user: admin, greeting: "hello {{ Data.user }}", db: {host: nas}, dsn: "pg://{{ upper(Data.password) }}", same: "{{ Data.password }}"}
END
applies --noop --diff --format report m.yaml
grep -q 'mode 0600, since it holds a secret' out.txt || fail "no reason: $(head -n 3 out.txt)"
grep -q CORRECT out.txt && fail "the diff shows the secret"
applies
wrong=$(find /srv -type f \( -path '*closed*' ! -perm 600 -o -path '*open*' ! -perm 644 \)); [ -z "$wrong" ] || fail "wrong modes: $wrong"
[ "$(find /srv -type f -perm 600 | wc -l)" = 43 ] || fail "$(find /srv -type f -perm 600 | wc -l) files are closed"
stable
echo '- file: [/srv/printed: {content: "[[ Data.password ]]"}, /srv/plain: {content: x}]' >list.jet
echo 'ccm: {secrets: [secrets.yaml], resources_jet_file: list.jet}' >m.yaml
applies; has_modes '600 644' /srv/printed /srv/plain
