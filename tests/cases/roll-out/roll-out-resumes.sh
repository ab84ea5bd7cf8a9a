# A signed roll-out meets a silent machine, a trial and a failure, and is started again each time.
# Right: it never passes a machine that is not current, and goes on where it has stopped.
# Tier: slow
. "$LIB/mesh.sh"; server
ccm bundle keygen -s fleet.key -p fleet.pub >/dev/null
machines a b c d; runs true; publish --key fleet.key || fail "set-up: $(cat out.txt)"
for name in a b c d; do reports $name good; done
stages() { publish --key fleet.key --batch 25% --wait 1s "$@"; }
untouched() { publish --key fleet.key --noop; [ "$(grep -c 'would be published' out.txt)" = "$1" ] || fail "$2: $(cat out.txt)"; }

runs 'true 2'
publish --key fleet.key --noop --diff; shows '^-.*command: "?true"?$'; shows '^\+.*command: true 2'
untouched 4 "a dry run has published"
exits 1 stages && shows 'a pending when the wait timed out' && shows '1 failed, 3 not published' || fail "silence is success"
first=$(revision a)
reports a good '"trial":true'; exits 1 stages && shows 'on trial' || fail "a trial is not waited for"
reports a failed '"reason":"exit 1"'; exits 1 stages && shows 'a failed: exit 1' || fail "a failure is passed"
untouched 3 "a failing machine was passed"
exits 1 stages --max-failed 1 && shows '2 failed, 2 not published' || fail "--max-failed"
reports a good; reports b good
(for name in c d; do within 20 grep -q "$name.ccm published" out.txt; reports $name good; done) &
publish --key fleet.key --batch 1 --wait 4m || fail "not resumed: $(cat out.txt)"
shows 'batch 2 of 2: 4 of 4 current, 0 failed'
[ "$(revision a)" = "$first" ] || fail "a was signed again"
exits 1 publish --key fleet.key --only a,e && shows 'no machine "e"' || fail "an unknown machine is accepted"
