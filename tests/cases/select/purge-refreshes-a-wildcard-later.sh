# A selected `purge` removes a file, and the subscriber of "file#DIRECTORY/*" is not selected.
# Right: the subscriber is named until a run includes it, with or without the directory, and then runs once.
. "$LIB/slips.sh"
mkdir tree; touch tree/default
copy='file: [/srv/sites: {ensure: directory, source: tree, recurse: true, purge: true}]'
reload='exec: [reload: {provider: shell, command: "echo x >>/srv/ran", refreshonly: true, subscribe: ["file#/srv/sites/*"]}]'
other='file: [/srv/other: {ensure: present}]'
manifest copy.yaml <<<"- $copy"; manifest reload.yaml <<<"- $reload"
waits() { warns 'exec#reload is not selected' m.yaml "$@"; lacks 'matches no'; [ ! -e /srv/ran ] || fail "the subscriber has run"; }
for site in "$copy|$reload" 'apply: [copy.yaml: {}]|apply: [reload.yaml: {}]'; do
    printf -- '- %s\n' "${site%|*}" "${site#*|}" "$other" | manifest
    applies; rm -f /srv/ran
    for last in 'exec#reload' '*#*'; do
        touch /srv/sites/stray
        waits --select 'file#/srv/sites' --noop; waits --select 'file#/srv/sites'; waits --select 'file#/srv/other'
        applies m.yaml --select "$last"; lacks 'matches no'
        has_text /srv/ran x; rm /srv/ran; stable
    done
done
