# Runs from /etc/rc.local, beside the boot as the agent's, and after a boot that has left a loop in the background.
# Right: no service starts before its turn or twice, and no start is lost.
# Tier: slow
. "$LIB/openwrt.sh"
router; lan
daemon() { script "$1" "$2" USE_PROCD=1 'start_service() {' procd_open_instance "procd_set_param command $1" "echo $1 >>/case/started" '}'; }
daemon clock 98; daemon mine 99; /etc/init.d/mine disable
script loop 30 'boot() { while sleep 1; do :; done & }'
script slow 96 'boot() { sleep 2; echo slow >>/case/started; }'
manifest <<'END'
- service: [clock: {}, mine: {enable: true}]
- exec: [test -e /run/procd/mine/up: {}]
END
echo 'ccm apply /case/m.yaml >/case/out.txt 2>&1; echo $? >/case/code' >/etc/rc.local
power_on
[ "$(cat code)" = 0 ] || fail "the run of rc.local has failed: $(cat out.txt)"
# ccm gives up waiting for the end of a boot after a minute.
PATIENCE=40 within 10 eval '! pgrep -f "^ccm-after-boot"' >/dev/null || fail "the loop counts as the boot"
[ "$(xargs <started)" = "mine slow clock" ] || fail "from rc.local: $(xargs <started)"

rm started code; : >/etc/rc.local
manifest <<<'- service: [clock: {health_checks: [{command: test -e /run/procd/clock/up}]}]'
script agent 95 'boot() { (sleep 0.5; ccm apply /case/m.yaml >/case/out.txt 2>&1; echo $? >/case/code) & }'
power_on
within 10 test -s code && [ "$(cat code)" = 0 ] || fail "the run beside the boot has failed: $(cat out.txt)"
grep -qE 'Changed Resources: *0$' out.txt || fail "the run has not waited for the turn: $(cat out.txt)"
[ "$(xargs <started)" = "slow clock mine" ] || fail "beside the boot: $(xargs <started)"

/etc/init.d/clock stop
applies
test -e /run/procd/clock/up || fail "after the boot, the service is not started at once"
