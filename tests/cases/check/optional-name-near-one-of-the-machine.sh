# An optional name is one edit away from a built-in fact, from a variable of the shell, from another host's entry, or from its own singular.
# Right: none of these is a sign of a slip, in any language. Swapped and doubled letters still are.
. "$LIB/levels.sh"
hostname web-a
data='workers: {web-b: 8}, server: a, ports: {web-a: {port: 1}}'
reads() { writes "content: \"{{ $1 }}\""; }
jet() { echo "$1" >t.jet; reads "jet('t.jet')"; }
mkdir go
go() { echo "$1" >go/t; rm -rf /srv/go; manifest <<<'- scaffold: [/srv/go: {ensure: present, source: go, engine: go}]'; echo "data: {$data}" >>m.yaml; }

reads "lookup('facts.gpu', 'none') + (Facts.networks ?? '') + (Facts.gpu?.model ?? '')"; is silent ''; wrote none
jet '[[ all := Facts ]][[ if Facts.gpu || all.hosts ]]on[[ end ]]'; is silent ''
go '{{ if .facts.gpu }}on{{ end }}'; is silent ''
writes "control: {if: Facts.gpu == 'a'}"; is warning Facts.gpu
reads "Facts.cpuu ?? 1"; is error Facts.cpu
reads "Facts.stge ?? 1"; is error Facts.stage --fact stage=prod

reads "(Environ.https_proxy ?? 'DIRECT') + lookup('environ.NO_PROXY', '')"
http_proxy=a no_proxy=b is silent ''; wrote DIRECT

reads "lookup('data.workers.' + Facts.host.info.hostname, 2)"; is silent ''; wrote 2
jet '[[ lookup("data.workers." + Facts.host.info.hostname, 2) ]]'; is silent ''
go '{{ lookup (print "data.workers." .facts.host.info.hostname) 2 }}'; is silent ''
writes "control: {if: \"lookup('data.workers.' + Facts.host.info.hostname, true)\"}"; is silent ''
reads "lookup('data.ports.' + Facts.host.info.hostname + '.prot', 2)"; is error web-a.port
jet '[[ lookup("data.wokers", 2) ]]'; is stop data.workers
go '{{ lookup "data.wokers" 2 }}'; is stop data.workers

reads "join(Data.servers ?? [Data.server])"; is silent ''; wrote a
