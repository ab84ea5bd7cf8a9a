# The selected role changes a file. One subscriber is in that role, one in an unselected role, and a third follows another file.
# Right: the first is refreshed now. The second is named, also by a dry run, and the next whole run refreshes it once.
# The third is neither named nor refreshed.
mkdir web proxy
subscriber() { echo "- exec: [$1: {command: 'echo x >>/srv/$1', provider: shell, refreshonly: true, subscribe: ['$2']}]"; }
site() {
    { echo "- file: [/srv/site.conf: {ensure: present, content: $1}]"; subscriber own 'file#/srv/site.conf'; } | manifest web/manifest.yaml
}
runs() { [ "$(cat "/srv/$1" 2>/dev/null | wc -l)" = "$2" ] || fail "$1 has not run $2 times $3"; }
{ echo '- file: [/srv/idle.conf: {ensure: present}]'; subscriber waiting 'file#/srv/site*'; subscriber idle 'file#/srv/idle.conf'; } | manifest proxy/manifest.yaml
manifest <<<'- apply: [web: {}, proxy: {}]'
site old; applies; rm /srv/{own,waiting,idle}
site new
applies m.yaml --select web --noop
grep -qF 'exec#waiting' out.txt || fail "the dry run does not name the refresh that would wait"
applies m.yaml --select web
grep -qF 'exec#waiting' out.txt || fail "the waiting refresh is not named"
! grep -qF 'exec#idle' out.txt || fail "a subscriber is named that is owed nothing"
runs own 1 "in the selected run"; runs waiting 0 "in the selected run"
applies
runs own 1 "after the whole run"; runs waiting 1 "after the whole run"; runs idle 0 "after the whole run"
stable
