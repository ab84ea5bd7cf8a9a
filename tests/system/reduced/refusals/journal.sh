# A reduced ccm meets the journals of a whole ccm: of a kept run, and of a trial that a power cut has ended.
# Right: it undoes files and accounts. It leaves a journal with a command untouched, and the whole ccm can still undo that run.
. "$LIB/openwrt.sh"
router
reduced=/files/guest-network
manifest <<END
- file: {name: /srv/file, $FILE, content: new}
- group: {name: guests}
END
applies --undoable m.yaml; ends 0 $reduced undo
[ ! -e /srv/file ] && ! grep -q guests /etc/group || fail "not undone"

echo '    - exec: {name: touch /srv/ran, undo: rm /srv/ran}' >>m.yaml
manifest own.yaml <<<'- uci: {name: system.x, kind: system, options: {a: b}}'
state() { find /srv /etc/{config,init.d,ccm,choria} /var/lib/ccm -type f -exec sha256sum {} + 2>/dev/null | sort; }
# leaves CODE ARGUMENT...
leaves() {
    state >before; grep -q /journal/ before || fail "setup: no journal in $(cat before)"
    ends "$1" $reduced "${@:2}"
    grep -q 'built without exec, so it cannot undo run' out.txt || fail "${*:2}: $(cat out.txt)"
    state | diff before - || fail "${*:2} has changed something"
}
whole_undoes() { ends 0 ccm undo; [ ! -e /srv/ran ] && [ ! -e /srv/file ] || fail "not undone by the whole ccm"; }
applies --undoable m.yaml
leaves 1 undo; leaves 1 undo --force; leaves 1 undo --noop
whole_undoes

applies --confirm-within 10m m.yaml
leaves 1 undo
watcher=$(pgrep -f 'undo.*--watch') || fail "setup: no watcher"
kill -KILL "$watcher"; within 10 test ! -e "/proc/$watcher/exe"
leaves 1 undo --boot; leaves 1 apply own.yaml
ends 0 $reduced history
whole_undoes
