# A roll-out pauses between its batches. Machines fail in a pause and during the last batch, among few and among many new reports.
# Right: the next batch waits for the pause, and each late failure is counted.
# Tier: slow
. "$LIB/mesh.sh"; server
machines a b; runs true; publish || fail "set-up: $(cat out.txt)"
exits 1 publish --pause 1s && shows 'pause needs --batch' || fail "a pause without batches"
gets() { within 20 grep -q "$1.yaml published" out.txt; }
# rolls_out CODE N [FLAGS]: a roll-out of revision N, whose machines report in the background.
rolls_out() { runs "true $2"; ends "$1" ccm mesh publish FLEET --batch 1 --wait 4m "${@:3}"; wait $!; mv out.txt last.txt; }
said() { grep -qE -- "$1" last.txt || fail "no \"$1\" in: $(cat last.txt)"; }
: >out.txt; (gets a; begin=$SECONDS; reports a good; gets b; echo $((SECONDS - begin)) >paused; reports b good) &
rolls_out 0 1 --pause 4s; said 'batch 2 of 2: 2 of 2 current, 0 failed'
[ "$(cat paused)" -ge 3 ] || fail "the pause took $(cat paused) s"

: >out.txt; (gets a; reports a good; sleep 2; reports a failed '"reason":"crashed"') &
rolls_out 1 2 --pause 1h; said 'a failed: crashed'; said '1 failed, 1 not published'

: >out.txt; (gets a; reports a good; gets b; reports a undone; nats pub '$KV.FLEET_STATUS.m{{Count}}' '{}' --count 50 >/dev/null 2>&1; reports b good) &
rolls_out 1 3; said 'a undone'; said 'batch 2 of 2: 1 of 2 current, 1 failed'

# A machine that restarts its agent later is waited for.
: >out.txt; (gets a; reports a good; gets b; reports a waiting; reports b good; sleep 2; touch back; reports a good) &
runs 'true 4'; ends 0 ccm mesh publish FLEET --batch 1 --wait 4m; [ -e back ] || fail "a pending machine counts as current"
