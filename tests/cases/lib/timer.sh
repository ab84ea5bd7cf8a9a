# Control over the timer of a trial, so that a slow machine does not use up its time.

# hold_timers [RUN]: from now on no trial runs out of time, except the one with this number once it has made its changes.
# A process in the background stops each watcher, and continues it when its trial is decided.
hold_timers() {
    [ -z "$timer_holder" ] || kill -KILL "$timer_holder"
    timer_holder=$( (cd /; while :; do steer_watchers "${1:-none}"; sleep 0.1; done) </dev/null >/dev/null 2>&1 & echo $!)
}
# release_timers: each trial runs out of time again, once it has made its changes.
release_timers() { hold_timers any; }
steer_watchers() {
    local process words file signal
    for process in /proc/[0-9]*; do
        words=(); mapfile -d '' words <"$process/cmdline"
        [ "${words[*]:1:2}" = 'undo --watch' ] || continue
        # A watcher has started when it has locked the folder of the journals.
        for file in "$process"/fdinfo/*; do
            [[ $(<"$file") == *FLOCK* ]] || continue
            file=${file/fdinfo/fd}/${words[3]} signal=CONT
            [[ -e $file.running || -e $file.trial && $1 != any && $1 != "${words[3]}" ]] && signal=STOP
            kill -$signal "${process#/proc/}"; break
        done
    done
}
# no_watcher: whether the watcher of the last trial has ended.
no_watcher() { flock -ns "${1:-/var/lib/ccm}/journal" true; }

# with_enough_time SECONDS FUNCTION: for a case about the timer itself. The function gets the time of its trial, and must succeed.
# Since it may only have been too slow, it gets two more tries with longer times.
with_enough_time() { ("$2" "$1") || ("$2" $(($1 * 4))) || "$2" $(($1 * 16)); }
