# Under `strict`, two values read each other, or a value reads a missing key.
# Right: exit 1 before any change, with the key's name. A read with a default only warns.
# Once another source gives that key, the value is built.
. "$LIB/slips.sh"
. "$LIB/strict.sh"
with() { strict "data: {$1}" <<<'- file: [/srv/first: {content: a}, /srv/out: {content: "{{ Data.home }}"}]'; }
with "home: '{{ Data.base }}/pi', base: '{{ Data.home }}'"; refuses 1 base
with "home: '/home/{{ Data.login }}'"; refuses 1 login
[ ! -e /srv/first ] || fail "a file was written"
echo 'data: {login: ann}' >h.yaml; applies m.yaml --hiera h.yaml; has_text /srv/out /home/ann
with "home: \"{{ Data.base ?? '' }}/pi\", base: '{{ Data.home }}'"; warning 'built from home in turn'; has_text /srv/out /pi
