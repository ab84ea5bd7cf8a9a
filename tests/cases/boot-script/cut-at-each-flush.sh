# The power fails at the first fsync of a trial, then at the second, and so on, until a trial reaches its end.
# Right: each boot has the old file, and the next ccm removes all that the trial has left.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/board.sh"
need strace
board
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
# /tmp outlives the boots, so that ccm is sent only once.
sed -i 's|mount -t tmpfs none /tmp;||' $BOARD/etc/init.d/rcS; mount -t tmpfs none $BOARD/tmp; power_cut
for ((cut = 1; ; cut++)); do
    : >calls
    strace -f -o calls -e trace=fsync -e inject=fsync:signal=STOP:when=$cut -p "$(cat /opt/log/board.pid)" 2>attached &
    tracer=$!
    within 10 grep -qs attached attached || fail "setup: $(cat attached)"
    ccm apply --host board --ssh ./never --confirm-within 5m m.yaml >out.txt 2>&1 &
    within 60 eval '[ -e open ] || grep -q "stopped by" calls' || fail "cut $cut: $(tail -3 out.txt)"
    kill -KILL $!; power_off; kill $tracer; wait $tracer; rm attached
    power_on; gate_has old
    ends 0 ccm history --host board
    has_no_hook || fail "cut $cut: the hook stays"
    [ ! -e open ] || break
done
[ $cut -gt 15 ] || fail "setup: only $cut cuts"
