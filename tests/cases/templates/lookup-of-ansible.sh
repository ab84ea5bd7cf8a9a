# A manifest, a template or its data has Ansible's lookup('env', 'SITE'). Read as a path with a default, that is the whole environment.
# Right: code that uses the result fails and names Environ.SITE. No variable is written or shown.
# Tier: slow
. "$LIB/slips.sh"
printf 'SITE=office\nAPI_TOKEN=lantern-4471\n' >.env; chmod 600 .env
cat >all.yaml <<'END'
data:
  site: "{{ lookup('env', 'SITE') }}"
  path: "/srv/{{ upper(lookup('env', 'SITE')) }}/www"
  db: {port: 5432, password: "{{ lookup('env', 'SITE') }}"}
  names: [a, "{{ lookup('env', 'SITE') }}"]
  users: [{name: ann, password: "{{ lookup('env', 'SITE') }}"}]
END
echo 'data: {title: "at {{ Data.site }}"}' >later.yaml
uses() { manifest; echo '  shared_data: [all.yaml, later.yaml]' >>m.yaml; }
# stops CODE [TEXT]: the run and the check fail.
stops() {
    echo "$(sed -n 3p m.yaml) $(cat t.* 2>/dev/null)"
    ends 1 ccm check m.yaml; has "${2:-Environ.SITE}"; lacks lantern
    refuses "$1" "${2:-Environ.SITE}" --diff m.yaml; lacks lantern
    has_text <(find /srv -type f) ''
}
prints() { uses <<<"- file: [/srv/out: {ensure: present, content: \"{{ $1 }}\"}]"; }

for code in "lookup('env', 'SITE')" 'lookup(\"env\", \"SITE\")' "lookup('environ', 'SITE')" "lookup('ansible.builtin.env', 'SITE')" \
    "lookup('env', 'SITE', 'OTHER')" "lookup('env', 'SI' + 'TE')" "toJSON(lookup('env', 'SITE'))" \
    Data.site Data.path Data.title "Data['site'] == 'office'" "Data.site ?? 'none'" 'toBase64(Data.db.password)' "lookup('data.site') == ''" \
    'len(Data.names[1])' "join(Data.names, ',')" 'map(Data.names, upper(#))[1]' 'toBase64(toJSON(Data.db))' 'toJSON(Data)' "len(get(Data, 'site'))"; do
    prints "$code"; stops 1
done
prints "lookup('env', Data.missing)"; stops 1 Environ.NAME
uses <<<'- file: [/srv/out: {ensure: present, content: "db: {{ Data.db }}"}]'; stops 1
uses <<<'- file: [/srv/out: {ensure: present, into: json, values: "{{ Data.db }}"}]'; stops 1
uses <<<'- file: [/srv/out: {ensure: present, control: {if: "Data.site != \"\""}}]'; stops 1
uses <<<'- exec: ["touch /srv/{{ Item.password }}": {each: "{{ Data.users }}"}]'; stops 1

# What depends on files of the machine, or has no such data, fails at the resource's turn.
manifest <<<"- file: [/srv/out: {ensure: present, content: \"{{ lookup('env', 'SITE') }}\"}]"; stops 4
prints "template('t.templ')"; echo "{{ lookup('env', 'SITE') }}" >t.templ; stops 4; rm t.templ
prints "jet('t.jet')"
for code in 'lookup("env", "SITE")' 'Data.site ?? "none"' 'isset(Data.site)' 'json(Data.db)' 'range _, name := Data.names ]][[ name == "a" ]][[ end'; do
    echo "[[ $code ]]" >t.jet; stops 4
done
rm t.jet; mkdir templates; ln -s templates/conf t.go
uses <<<'- scaffold: [/srv/conf: {ensure: present, source: templates, engine: go}]'
for code in 'lookup "env" "SITE"' '"SITE" | lookup "env"' 'if .Data.site }}{{ end' 'index .Data "site" | b64enc' 'toJson .Data.db' 'toJson .Data.db | sha256sum'; do
    echo "{{ $code }}" >templates/conf; stops 4
done
rm t.go

# A role gets the value from its caller, from its own data, and from --hiera.
manifest role.yaml <<<'- file: [/srv/out: {ensure: present, content: "{{ upper(Data.own.password) }}"}]'
uses <<<'- apply: [role.yaml: {data: {own: "{{ Data.db }}"}}]'; stops 4
echo "data: {own: {password: \"{{ lookup('env', 'SITE') }}\"}}" >own.yaml
manifest <<<'- apply: [role.yaml: {}]'; refuses 4 Environ.SITE --hiera own.yaml m.yaml; lacks lantern
cat own.yaml >>role.yaml; stops 4

prints 1; echo "  pre_message: \"{{ lookup('env', 'SITE') }}\"" >>m.yaml; stops 1
prints 1; echo "hierarchy: {order: [\"site:{{ lookup('env', 'SITE') }}\"]}" >>m.yaml; stops 1

# A rendered manifest has no variables, and fails like its source.
manifest <<<'- apply: [role.yaml: {data: "{{ Data }}"}]'; cat own.yaml >>m.yaml; sed -i '$d' role.yaml
ends 0 ccm apply --render m.yaml; lacks lantern; cp out.txt rendered.yaml; refuses 4 Environ.SITE rendered.yaml
prints 1
for flag in --yaml --env --explain; do ends 0 ccm hiera parse $flag m.yaml; lacks lantern; done
ends 0 ccm hiera parse m.yaml; has Environ.SITE; lacks lantern
ends 1 ccm hiera parse --query site m.yaml; has Environ.SITE
ends 0 ccm hiera parse --query db.port m.yaml; has_text out.txt 5432
