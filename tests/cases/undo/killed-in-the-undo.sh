# `ccm undo` gets KILL when one of two files is back.
# Right: the next `ccm undo` finishes that run and leaves the one before alone. So does any run that
# changes something, and in a trial the watcher.
echo old | tee /srv/a >/srv/b
ccm ensure --undoable file /srv/earlier present --content kept >out.txt 2>&1 || fail "ensure exits $?: $(head -1 out.txt)"
manifest <<'END'
- file: [{/srv/a: {ensure: present, content: "new\n"}}]
- exec: [{slow: {provider: shell, command: "touch /case/hold", undo: "! rm /case/hold || { touch /case/begun; sleep 9999; }"}}]
- file: [{/srv/b: {ensure: present, content: "new\n"}}]
END
# Holds the watcher of a trial back, which would else race with `ccm undo`.
watcher() { local id; for id in $(grep -la 'undo.--watc[h]' /proc/[0-9]*/cmdline | cut -d/ -f3); do kill -$1 $id; done; }
interrupt() {
    applies "$@" m.yaml
    watcher STOP
    ccm undo >out.txt 2>&1 &
    within 20 rm begun || fail "the undo did not start: $(head -1 out.txt)"
    kill -KILL $! && wait $!
    grep -q new /srv/a && grep -q old /srv/b || fail "the undo was not killed in its middle"
    watcher CONT
}
is_undone() { grep -q old /srv/a && grep -q old /srv/b && [ -e /srv/earlier ] && [ -e /var/lib/ccm/journal/$1.undone ]; }
interrupt --undoable
ccm undo >out.txt 2>&1 && is_undone 2 || fail "a second undo does not finish the first: $(cat out.txt)"
interrupt --undoable
ccm ensure exec /bin/true >out.txt 2>&1 && is_undone 3 || fail "the next run does not finish the undo: $(cat out.txt)"
interrupt --confirm-within 10m
within 20 is_undone 4 || fail "the watcher does not finish the undo"
has_no_hook() { [ -z "$(find /etc -name '*ccm-undo*')" ]; }
within 10 has_no_hook || fail "the hook stays"
