# A role's file changes after the wildcard of a reload. Then a line edits a followed file: beside a failing reload, with --select, and after the reload.
# Right: each change leads to one reload, in the same run or the next.
. "$LIB/first-change.sh"
mkdir /srv/app; touch /srv/app/main
echo 'ccm: {resources: [file: {name: /srv/app/late, content: x}]}' >role.yaml
reload='- exec: [reload: {provider: shell, command: "! test -e /srv/broken && echo >>/srv/calls", refreshonly: true, subscribe: ["file#/srv/app/TO"]}]'
main='- file: [/srv/app/main: {ensure: present}]'
reloads() { has_text <(wc -l </srv/calls) "$1"; }
touch /srv/calls
printf '%s\n' "$main" "${reload/TO/*}" '- apply: [role.yaml: {}]' | site
applies --noop m.yaml; reloads 0; applies; reloads 1; stable; reloads 1
count=1
for to in main '*'; do
    edit() { echo "- line: [label: {path: /srv/app/main, line: '$1 $count'}]"; }
    printf '%s\n' "$main" "$(edit failing)" "${reload/TO/$to}" | site
    touch /srv/broken; ends 4 ccm apply m.yaml; rm /srv/broken
    applies; stable; reloads $((++count))
    printf '%s\n' "$main" "$(edit selected)" "${reload/TO/$to}" | site
    applies m.yaml --select 'line#*'; reloads $count
    applies; stable; reloads $((++count))
    printf '%s\n' "$main" "${reload/TO/$to}" "$(edit late)" | site
    applies; reloads $((++count)); stable; reloads $count
done
