# A device gets bundles whose runs succeed, fail, are cut off, are partial, are refused and are undone.
# Right: `ccm bundle status` says `applied` only beside the bundle whose files the device has, and a converged run writes nothing.
need setpriv
quietly ccm bundle keygen -s key -p key.pub
# Both keys are as Notepad saves them.
sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' key key.pub
# release NUMBER [COMMAND]: signs that version as NUMBER.ccm. It writes two files, with the command between them.
release() {
    mkdir "site$1"
    printf '%s\n' "- file: [/srv/a: {content: '$1'}]" "- exec: [step: {command: '${2:-true}', provider: shell, undo: 'true', unless: 'grep -qx $1 /srv/b'}]" \
        "- file: [/srv/b: {content: '$1', require: ['exec#step']}]" | manifest "site$1/manifest.yaml"
    ends 0 ccm bundle create "site$1" -o "$1.ccm" --key key --name gw --counter "$1"
    digest[$1]=$(sed -n 's/.*, digest //p' out.txt)
    ccm bundle verify "$1.ccm" --key key.pub | grep -q "digest ${digest[$1]:?}" || fail "create and verify print different digests"
}
# has NUMBER RESULT
has() {
    ends 0 ccm bundle status
    grep -qx "gw version $1: $2 at 20.*Z, digest ${digest[$1]}" out.txt || fail "expected $1, $2: $(cat out.txt)"
    [ "$2" != applied ] || has_text <(cat /srv/a /srv/b) "$1$1"
}
ends 0 ccm bundle status --json; has_text out.txt '[]'
release 1; release 2 'test -e /srv/repaired'; release 3 'test -e /srv/cut || { touch /srv/cut; pkill -9 -x ccm; sleep 5; }'; release 4; release 5

applies 1.ccm --key key.pub; has 1 applied
install -m 755 "$(command -v ccm)" /srv/ccm; ends 1 setpriv --reuid nobody /srv/ccm bundle status
written() { find /var/lib/ccm -printf '%p %i %C@\n'; }
before=$(written); stable 1.ccm --key key.pub
[ "$(written)" = "$before" ] || fail "a run without a change has written"
applies 2.ccm --key key.pub --noop; has 1 applied

ends 4 ccm apply 2.ccm --key key.pub; has 2 failed
touch /srv/repaired; applies 2.ccm --key key.pub; has 2 applied
ends 137 ccm apply 3.ccm --key key.pub; has 3 unfinished
refuses 1 older 1.ccm --key key.pub; has 3 unfinished
applies 3.ccm --key key.pub; has 3 applied
applies 1.ccm --key key.pub --allow-rollback; has 1 applied

applies 4.ccm --key key.pub --select 'file#/srv/a'; has 4 partial
applies 4.ccm --key key.pub; has 4 applied
applies 5.ccm --key key.pub --confirm-within 1h; has 5 trial
quietly ccm confirm; has 5 applied
quietly ccm undo; has 5 undone
ends 0 ccm bundle status --json
grep -q '"result": "undone"' out.txt || fail "the JSON is $(cat out.txt)"
