#!/bin/sh
# full.sh JOB: a run changes /etc/hosts, and the flash fills up. The run must be undone.
cd /tmp || exit
fail() { echo "$job: $*"; tail -n 5 log; ccm history | tail -n 3; exit 1; }
within() { for _ in $(seq "$1"); do "$2" && return; sleep 1; done; false; }
is_closed() { ! pidof ccm >/dev/null; }
# run CODE RESOURCE FLAG...
run() {
    echo "ccm: {resources: [file: [/etc/hosts: {ensure: present, content: wrong}], $2]}" >m.yaml
    code=$1
    shift 2
    ccm apply --no-report "$@" m.yaml >log 2>&1
    [ $? = "$code" ] && grep -q 'hosts changed' log || fail "the run does not change the file and exit $code"
    [ "$code" = 0 ] || grep -qi 'no space' log || fail "the run does not fill the flash"
}
# files KIB: makes more files of this size than fit.
files() { mkdir files; for name in $(seq 0 $(((SIZE - 1) / $1))); do dd if=/dev/urandom of="files/$name" bs="$1k" count=1 2>/dev/null; done; }
# Another program takes the last byte.
fill() {
    mkdir /logs
    cat /dev/urandom >/logs/large
    count=0
    while echo text >/logs/$count; do count=$((count + 1)); done
    grep -q wrong /etc/hosts || fail "the trial has ended before the flash was full"
} 2>/dev/null

job=$1 trial='--confirm-within 5m'
tree='file: [/www: {ensure: directory, source: files, recurse: true}]' page='file: [/www: {ensure: present, content: page}]'
case $job in
    large-file) files "$SIZE"; run 4 'file: [/www: {ensure: present, source: files/0}]' $trial ;;
    large-files) files 100; run 4 "$tree" $trial ;;
    small-files) files 12; run 4 "$tree" $trial ;;
    command) files "$SIZE"; run 4 'exec: [cp /tmp/files/0 /etc/list: {undo: rm -f /etc/list}]' $trial ;;
    on-failure) files 40; run 4 "$tree" --undo-on-failure ;;
    undoable) files 40; run 4 "$tree" --undoable; ccm undo >log 2>&1 || fail "ccm undo fails" ;;
    timer) run 0 "$page" --confirm-within 20s; watcher=$(pidof ccm); kill -STOP "$watcher"; fill; kill -CONT "$watcher" ;;
    undo) run 0 "$page" $trial; fill; ccm undo >log 2>&1 || fail "ccm undo fails" ;;
    before-boot) run 0 "$page" $trial; fill; exit 0 ;;
    boot) grep -q wrong /etc/hosts || fail "no trial is open"; sh -c "$(sed -n 's/^::sysinit://p' /etc/inittab)" >log 2>&1 ;;
esac
within 120 is_closed || fail "the watcher does not end"
grep -q localhost /etc/hosts && [ ! -e /www ] && [ ! -e /etc/list ] || fail "the change stays"
[ -e /etc/ccm-state/journal/1.undone ] && ! ccm history | grep -q 'in part' || fail "the undo is not complete"
[ -z "$(find /overlay -name '*reserve' -o -name '*ccm-undo*')" ] || fail "the reserve or the hook stays"
