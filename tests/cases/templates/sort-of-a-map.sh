# A template sorts a map, as in Jinja, where that gives the keys.
# Right: the run stops. A list and the advised `keys` get no warning.
. "$LIB/strict.sh"
site() { strict 'data: {ports: {web: 80, dns: 53}}' <<<"- file: [/srv/out: {content: \"{{ $1 }}\"}]"; }
echo '[[ range _, name := sort(Data.ports) ]][[ name ]][[ end ]]' >names.jet
for code in "join(sort(Data.ports), ' ')" "jet('names.jet')"; do
    site "$code"; refuses 1 'sort() of a map'
done
site "join(sort(keys(Data.ports)), ' ')"; applies; has_text /srv/out 'dns web'
exits 1 grep warning out.txt || fail "a list gets a warning"
