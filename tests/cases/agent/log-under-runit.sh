# The agent runs under runit with the files of examples/agent, and 3 MB go through its log.
# Right: three files of at most 500 KB remain, and the newest has the next run.
. "$LIB/agent-log.sh"
need runsv svlogd
cp -r $EXAMPLES/runit service; runsv service &
log=/var/log/ccm-agent
logs_to $log/current
{ seq -f %099g 30000; echo last; } >"/proc/$(cat service/supervise/pid)/fd/2"
within 30 grep -qsx last $log/current || fail "the log has stopped"
has_text <(find $log -name '@*' | wc -l) 2
has_text <(find $log -size +500000c) ''
ends 0 ccm agent run; logs_to $log/current
