# A template has lost a part of a delimiter around a variable of a loop, or is a script of bash with brackets of its own.
# Right: the slip is reported, and the script is not.
. "$LIB/levels.sh"
data='all: [{kind: a}], ports: {web: 80}'
jet() { echo "$1" >t.jet; writes "content: \"{{ jet('t.jet'${2:-}) }}\""; }

jet '[ [[ range _, it := Data.all ]]"[ it.kind ]]", [[ end ]] ]'; is plain t.jet:1:33
jet '[[ range _, it := Data.all ]]\e[0m [- upper(it["kind"]) ]][[ end ]]'; is plain 'plain text'
jet '<% range _, it := Data.all %>a < b < it.kind %><% end %>' ", '<%', '%>'"; is plain 'plain text'
jet '[[ range _, it := Data.all ]][ it.kind ]][[ end ]]'; is stop 'plain text'
echo '[[ range _, it := Data.all ]]- file: [/srv/out: {ensure: present, content: "[ it.kind ]]"}][[ end ]]' >list.jet
printf '%s\n' ccm: '  resources_jet_file: list.jet' "data: {$data}" >m.yaml; is plain list.jet:1

jet '[[ "[[" ]] -b ${disks[n]} ]] || exit'; is silent ''; wrote '[[ -b ${disks[n]} ]] || exit'
jet '[[ range n, it := Data.all ]][[ "[[" ]] -b ${disks[n]} ]] && [ -n "$it" ] && echo ${Key} $((a[b[n]] + a[b[0][n]])) <![CDATA[ it ]]> [[ it.kind ]][[ end ]]'
is silent ''
jet '<% range _, it := Data.all %>[[ -b it ]] && echo ${it} <% it.kind %><% end %>' ", '<%', '%>'"; is silent ''

each() { writes "each: '{{ Data.ports }}', content: \"$1\""; }
echo '${ Key = ${ Item }' >t.templ; each "{{ template('t.templ') }}"; is stop '${ Key = is treated as plain text'
each '${ Key = ${ Item }'; is stop '${ Key = is treated as plain text'
echo '[[ -b {{ "${DISK}" }} ]] && echo ${ Key }' >t.templ; each "{{ template('t.templ') }}"; is silent ''
