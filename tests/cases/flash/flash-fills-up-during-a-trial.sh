# Another program fills the flash while a trial is open. The trial has removed a large file.
# Right: each way to end the trial works, and leaves no reserve. Without space for one, a trial changes nothing.
# Tier: slow
. "$LIB/flash.sh"
. "$LIB/trial.sh"
need systemctl pgrep
small_flash
head -c 180000 /dev/urandom >list
manifest <<<'- file: [/flash/ssh.conf: {ensure: present, content: new}, /flash/list: {ensure: absent}]'
fill() { exits 1 cp /dev/urandom /flash/log 2>/dev/null || fail "setup: the flash is not full"; }
begin() { rm -f /flash/log; echo old >/flash/ssh.conf; cp list /flash; applies --confirm-within "$1" m.yaml; }
is_undone() {
    within 30 no_watcher && is_last undone && cmp -s list /flash/list || fail "$1: $(ccm history | tail -3)"
    has_text /flash/ssh.conf old
    [ ! -e /var/lib/ccm/journal/reserve ] || fail "$1: the reserve stays"
}
hold_timers; begin 2s; fill; release_timers; is_undone timer
begin 5m; fill; ends 0 ccm undo; is_undone undo
begin 5m; fill
pkill -KILL -f 'undo --watch' && within 5 no_watcher || fail "the trial has no watcher"
ends 0 ccm undo --boot; is_undone boot

hold_timers; begin 2s; rm /var/lib/ccm/journal/reserve; fill; release_timers
sleep 4; has_text /flash/ssh.conf new
rm /flash/log; is_undone "a timer that must wait for space"

begin 5m; fill; ends 0 ccm confirm
stable --confirm-within 5m m.yaml
[ ! -e /var/lib/ccm/journal/reserve ] || fail "the reserve of a kept trial stays"

echo old >/flash/ssh.conf; fill; truncate -s -100000 /flash/log
refuses 4 'reserving space for an undo' --confirm-within 5m m.yaml
has_text /flash/ssh.conf old
applies --undo-on-failure m.yaml
has_text /flash/ssh.conf new
