# examples/roles/git gets wrong or unusual parameters, or its run is cut short.
# Right: the run fails and leaves the old checkout, text stays text, and the next good run refreshes once.
# Tier: slow
. "$LIB/git-role.sh"
missing=0123456789012345678901234567890123456789
for name in v9 $missing; do
    wants "$name"; refuses 4 'has no'; refreshed 0
    [ -z "$(ls -A "$APP")" ] || fail "the first clone has left $(ls -A "$APP")"
done
deploys v1 1
publish version 2
for name in v9 $missing abcdef0 'v*' main~1 '--detach' '-b x' "it's \"v1\"" '$(echo main)'; do is_refused "$name" "$name"; done
URL=/srv/none; is_refused v1 'cannot read /srv/none'; is_refused $missing 'cannot fetch /srv/none'
[ "$(app remote get-url origin)" = /srv/up ] || fail "origin is $(app remote get-url origin)"
for URL in --quiet -x:y up http://ann:tulip@127.0.0.1/app; do is_refused main 'failed validation'; done
exits 1 grep -q tulip out.txt || fail "the password is shown"
URL=/srv/up; stays v1

# killed_in HOOK CONDITION: ends ccm and its git when a hook of git meets the condition.
killed_in() {
    printf '#!/bin/sh\nif %s; then cut -d" " -f5 /proc/$$/stat >/home/ann/group; sleep 9999; fi\n' "$2" | install /dev/stdin "$APP/.git/hooks/$1"
    wants main; ccm apply m.yaml >out.txt 2>&1 &
    within 10 test -s /home/ann/group || fail "setup: $1 has not run"
    kill -KILL $! "-$(cat /home/ann/group)"; wait $! 2>/dev/null
    rm /home/ann/group "$APP/.git/hooks/$1"
}
killed_in reference-transaction '[ "$1" = committed ] && grep -q refs/ccm/seen'
has_text "$APP/version" 1; deploys main 2
publish version 3; killed_in post-checkout true
has_text "$APP/version" 3; deploys main 3

# git cannot replace a file, and moves HEAD all the same.
publish lib/code 1; deploys main 3
publish lib/code 2; chmod 555 "$APP/lib"
refuses 4 lib/code; refuses 4 'is incomplete'; refreshed 0
chmod 755 "$APP/lib"; app restore lib/code; deploys main 3

URL="/srv/it's a \"remote\" \$HOME" APP="/srv/it's an \"app\" \$HOME"
ln -s up "$URL"; up update-ref "refs/tags/-it's\$x" v1
deploys "-it's\$x" 1
