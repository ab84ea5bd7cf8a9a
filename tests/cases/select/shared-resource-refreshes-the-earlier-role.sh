# Two roles manage the same file and line, so in a whole run the first one changes them. The user selects the second.
# Right: those who subscribe to the first role or its resources are refreshed once: now if they can be, and else in the next run.
subscriber() { echo "- exec: [$1: {command: 'echo $1 >>/srv/ran', provider: shell, refreshonly: true, subscribe: ['$2']}]"; }
site() {
    {
        echo "- file: [/srv/conf: {ensure: present, alias: conf, content: $1}]"
        echo "- line: [/srv/list: {alias: entry, line: $1}, /srv/list: {alias: own, line: own}]"
        subscriber alias 'file#conf'; subscriber star 'file#*'; subscriber entry 'line#entry'; subscriber idle 'line#own'
    } | manifest first.yaml
    printf -- '- %s\n' "file: [/srv/conf: {ensure: present, content: $1}]" "line: [/srv/list: {line: $1}]" | manifest second.yaml
}
ran() { [ "$(sort /srv/ran | xargs)" = "$1" ] || fail "'$(xargs </srv/ran)' have run, not '$1'"; : >/srv/ran; }
{ echo '- apply: [first.yaml: {}, second.yaml: {}]'; subscriber role 'apply#first.yaml'; subscriber top 'file#conf'; } | manifest
touch /srv/list; site one; applies; ran 'alias entry idle role star top'
site two; applies; ran 'alias entry role star top'

site three; applies m.yaml --select second.yaml; ran ''
for name in alias entry role star top; do grep -q "exec#$name is not selected" out.txt || fail "$name is not named"; done
applies; ran 'alias entry role star top'; stable

site four; applies m.yaml --select second.yaml --select 'exec#top' --select 'exec#role'; ran 'role top'
# The commands in the first role are a new change of that role.
applies; ran 'alias entry role star'; stable
stable m.yaml --select second.yaml; stable; ran ''
