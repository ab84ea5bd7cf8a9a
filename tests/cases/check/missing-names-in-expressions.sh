# An expression reads a name that is missing or null.
# Right: that stops the run if nothing reads a similar name, silent if the expression allows for it, and else a warning.
# Tier: slow
. "$LIB/levels.sh"
data='live: v2, lan: eth0, eth0: 1, unset: null, port: "80", users: [{admin: true}]'
when() { writes "content: '{{ Data.lan }}', control: {if: \"$1\"}"; }
for condition in "'v1' != Data.liev" 'Data.Live == nil' "(Data.liev ?? '') == ''" "lookup('data.liev', true)" "Data['liev']" \
    'any(Data.users, .admni == true)' "lookup('Data.live', true)"; do
    when "$condition"; is stop 'did you mean'
done
for condition in Data.maintenance Data.unset 'Data.wan == true' "string(Data.other) != ''"; do
    when "$condition"; is warning 'give a default'
done
for condition in 'Data.wan != nil' 'Data.unset ?? Data.other ?? true' 'Data.other?.on' 'Data.eth1 ?? true' "Data['liev'] ?? true" \
    "Environ.NO_SUCH != ''" "Data.port == 80 || Data.port == '80'" 'Data.live != false'; do
    when "$condition"; is silent ''
done
when 'Data.lna ?? true'; is warning Data.lan
when 'Data.port == 80'; is stop 'never equal'
when 'Facts.keep == true'; refuses 4 'never equal' m.yaml --fact keep=true

# The error comes once for all entries, with its position.
manifest <<<'- file: {name: "/srv/{{ Item }}", each: [v2, v1], ensure: absent, control: {if: Item != Data.liev}}'
echo "data: {$data}" >>m.yaml
is stop Data.liev; grep -q m.yaml:3:98 out.txt || fail "no position: $(head -n1 out.txt)"

writes "content: \"{{ Environ.NO_SUCH ?? 'a' }}\""; is silent ''; wrote a
writes 'content: "password={{ Environ.DB_PASSWROD }}"'; DB_PASSWORD=s3cret refuses 4 DB_PASSWROD

data="stage: \"{{ lookup('facts.staeg') }}\""
writes 'content: "{{ Data.stage }}"'; refuses 4 facts.staeg m.yaml --fact stage=test

# Another role reads the similar name, and `control` skips what would read a missing name.
manifest a.yaml <<<'- file: [/srv/a: {ensure: present, content: "{{ Data.vlan ?? 1 }}"}]'
manifest b.yaml <<<'- file: [/srv/b: {ensure: present, content: "{{ Data.lan }}"}]'
manifest <<<'- apply: [a.yaml: {}, b.yaml: {}, c.yaml: {data: {x: "{{ Data.extra }}"}, control: {if: Data.extra != nil}}]'
echo 'data: {lan: eth0}' >all.yaml
is silent '' --hiera all.yaml
