# A template file reads a missing name, or takes a text for a condition.
# Right: no placeholder for null is written, and each other slip has its level.
# Tier: slow
. "$LIB/levels.sh"
data='relay: mx, unset: null, listing: "false", dns: no, rules: [{in: lan}, {in: wan, extra: log}]'
templ() { echo "$1" >t.templ; writes "content: \"{{ template('t.templ') }}\""; }
jet() { echo "$1" >t.jet; writes "content: \"{{ jet('t.jet') }}\""; }
mkdir go
go() { echo "$1" >go/t; manifest <<<'- scaffold: [/srv/go: {ensure: present, source: go, engine: go}]'; echo "data: {$data}" >>m.yaml; }

templ 'relayhost = {{ Data.realy }}'; echo working >/srv/out; is stop Data.realy; wrote working
jet '[[ Data.unset ]]'; is error 't.jet:1'
go '{{ .data.realy }}'; is stop realy
[ ! -e /srv/out ] && [ ! -e /srv/go/t ] || fail "a placeholder was written"

jet '[[ Data.other ]]'; is stop 'prints nothing'
jet '[[ if Data.realy ]]on[[ end ]]'; is stop Data.relay
jet '[[ if isset(Data.realy) ]]on[[ end ]]'; is stop Data.relay
go '{{ range .data.rulse }}x{{ end }}'; is stop .data.rules
jet '[[ range _, rule := Data.rules ]][[ rule.extra ]][[ end ]]'; is warning rule.extra
jet '[[ if Data.other || Data.unset || Data["realy"] ]]on[[ end ]]'; is silent ''
go '{{ if .data.other }}on{{ end }}{{ .data.unset | default 1 }}'; is silent ''

jet '[[ if Data.listing ]]autoindex on;[[ end ]]'; is stop t.jet:1
go '{{ if .data.dns }}on{{ end }}'; is stop 'are strings'
jet '[[ if Data.listing ]]listing [[ Data.listing ]][[ end ]]'; is plain t.jet:1
jet '[[ if Data.dns != "" ]]UseDNS [[ Data.dns ]][[ end ]]'; is silent ''

templ 'listen {{ Data.relay };'; is stop t.templ:1
templ '^{{(?:\d+,){3}\d+},\d+}$ %{%Y}t %{Data}i'; is silent ''
jet '{% if Data.relay %}on{% endif %}'; is stop '{%'
go '{ .data.relay }}'; is stop go/t:1

rm go/t; manifest <<<'- scaffold: [/srv/go: {ensure: present, source: go, purge: true}]'
is stop 'is empty'
