# Machines report every state, one sends escape sequences, one sends nonsense, and one never reports.
# Right: problems come first with their reasons, the terminal gets no control character, and only a current fleet exits 0.
# Tier: slow
. "$LIB/mesh.sh"; server
exits 1 status && shows 'bucket not found: FLEET' || fail "no bucket, and success"
machines a b c d e f g h i; runs true; publish || fail "set-up: $(cat out.txt)"
reports a good; reports b good '"trial":true'; reports c paused '"reason":"new disk"'; reports d undone '"reason":"no route"'
reports e refused '"reason":"bad \u001b[2J\u009b\r key"'; reports f failed '"errors":["exec#job: exit 1"]'
nats kv put FLEET_STATUS g nonsense >/dev/null; reports h good '"interval":1'
sleep 4.2
exits 1 status || fail "exits 0"
[ "$(awk 'NR < 10 { printf "%s:%s ", $1, $2 }' out.txt)" = 'f:failed g:failed e:refused d:undone h:silent i:silent c:paused b:pending a:current ' ] || fail "$(cat out.txt)"
shows '^f .*exec#job: exit 1$'; shows '^c .*new disk$'; shows '^2 failed, 1 refused, 1 undone, 2 silent, 1 paused, 1 pending, 1 current$'
! LC_ALL=C grep -q '[^ -~]' out.txt || fail "control characters in the output"
status --json; shows '"ok": false'; shows '"silent": 2'; ! grep -qi 'u001b' out.txt || fail "control characters in JSON"

machines a b; publish; shows 'FLEET/c is for a machine that is not in the roster'
publish --prune --noop; shows 'c.yaml would be removed'; status; shows '^c '
publish --prune; ccm mesh status FLEET --watch >watch.txt & watcher=$!
within 10 grep -q '^1 pending, 1 current' watch.txt || fail "watch: $(cat watch.txt)"
reports b good
within 10 grep -q '^2 current' watch.txt && [ "$(grep -c '^a ' watch.txt)" = 1 ] || fail "watch: $(cat watch.txt)"
kill $watcher; wait $watcher || fail "watch exits $?"
status || fail "all are current: $(cat out.txt)"
exits 1 status --max-age 1s && shows '^a +silent' || fail "--max-age is ignored"
runs 'true 2'; publish --only b; exits 1 status && shows '^b +pending' && shows '^a +current' || fail "a new revision is current at once"
