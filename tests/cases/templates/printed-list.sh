# An author forgets `join`, so that sshd would get `AllowUsers [ops admin]`.
# Right: in each language and property, a list stops the run, unless it comes from the machine.
# Tier: slow
. "$LIB/levels.sh"
data='admins: [ops, admin], holes: [ops, null], ports: [80], none: [], groups: [[a, b], [c]]'
prints() { writes "content: \"$1\""; }
jet() { echo "$1" >t.jet; prints "{{ jet('t.jet') }}"; }
resource() { manifest <<<"- $1"; echo "data: {$data}" >>m.yaml; }
mkdir go
go() { echo "$1" >go/t; resource 'scaffold: [/srv/go: {ensure: present, source: go, engine: go}]'; }

prints 'AllowUsers {{ Data.admins }}'; is stop 'convert it with join'
prints '${ Data.admins }'; is stop 'Data.admins is a list'
prints '{{ Data.holes }}'; is stop '<nil>'
echo 'a {{ Data.admins }}' >t.templ; prints "{{ template('t.templ') }}"; is stop t.templ:1:6
for code in '[[ Data.admins ]]' '[[ x := Data.admins ]][[ x ]]' '[[ range _, x := Data.groups ]][[ x ]][[ end ]]' \
    '[[ range Data.groups ]][[ . ]][[ end ]]' '[[ split("a b", " ") ]]' '[[ raw: Data.admins ]]' '[[ "a" + Data.admins ]]'; do
    jet "$code"; is stop t.jet:1
done
jet '[[ Data.holes ]]'; is stop '<nil>'
go '{{ .data.admins }}'; is stop '.data.admins is a list'
go '{{ range .data.groups }}{{ . }}{{ end }}'; is stop go/t:1
go '{{ .data.holes }}'; is stop '<nil>'
resource 'line: [users: {path: /srv/out, line: "AllowUsers {{ Data.admins }}"}]'; is stop join
resource 'exec: [greet: {command: "echo {{ Data.admins }}", environment: ["A=1"]}]'; is stop join
resource 'file: [/srv/ini: {ensure: present, into: ini, values: {a: {b: "c {{ Data.admins }}"}}}]'; is stop join

prints "{{ Data.ports }} {{ Data.none }} {{ join(Data.admins, ',') }} {{ toJSON(Data.holes) }} {{ string(Data.holes) }}"; is silent ''
jet '[[ Data.ports ]] [[ Data.admins | join(",") ]] [[ json(Data.holes) ]] [[ string(Data.admins) ]]'; is silent ''
go '{{ .data.ports }} {{ join "," .data.admins }} {{ toJson .data.holes }} {{ toString .data.admins }}'; is silent ''
resource 'file: [/srv/json: {ensure: present, into: json, values: {a: "{{ Data.admins }}"}}]'; is silent ''
prints a; sed -i 's/^ccm:$/&\n  pre_message: "{{ Data.admins }}"\n  post_message: "{{ Data.holes }}"/' m.yaml; is silent ''

# So does a map.
data+=', owner: {name: ann}'
prints 'a {{ Data.owner }}'; is stop 'Data.owner is a map'
jet '[[ x := Data.owner ]][[ x ]]'; is stop 'is a map'
go '{{ .data.owner }}'; is stop '.data.owner is a map'
prints '{{ toJSON(Data.owner) }} {{ string(Data.owner) }}'; is silent ''

# Many printed lists do not hide a mistake.
jet '[[ range ints(0, 10001) ]][[ Data.admins ]][[ end ]][[ Data.token ]]'; ends 1 ccm check m.yaml

# A name has a warning of its own.
resource 'file: ["/srv/a{{ Data.admins }}": {ensure: present}]'; is mistake 'where text is needed'

# The check cannot know whether the target has the fact.
prints '{{ [Facts.rack, 1] }}'; ends 0 ccm check m.yaml

echo 'roles: [web, db]' >facts.yaml
data='line: "roles {{ Facts.roles }}"'; prints '{{ Data.line }}'; refuses 4 'Facts.roles is a list' m.yaml --facts facts.yaml
data='roles: "{{ Facts.roles }}"'; prints "{{ join(Data.roles, ',') }}"; is silent '' --facts facts.yaml

# No message shows a secret.
data=; prints '{{ Data.keys }} {{ Data.key }}'
(umask 077; echo "data: {keys: [hunter2], key: \"a {{ ['hunter3'] }}\"}" >private.yaml)
for command in check apply 'apply --format report'; do
    ends 1 ccm $command --hiera private.yaml m.yaml
    grep -q join out.txt && exits 1 grep hunter out.txt || fail "$command: $(cat out.txt)"
done
