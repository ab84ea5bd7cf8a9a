# BusyBox's init starts the agent with the line of examples/agent: with syslogd, without it, and with a broken configuration.
# Right: the log goes to syslogd, or else to the file. The errors of an agent that is started again and again do not pile up.
. "$LIB/agent-log.sh"
need busybox pgrep
system_log
cp $EXAMPLES/inittab /etc/inittab
unshare --pid --fork --kill-child --mount-proc busybox init &
log=/var/log/ccm-agent.log
logs_to messages; has_text $log ''
kill $syslogd; wait $syslogd
ends 0 ccm agent run; logs_to $log

echo 'manifests: [' >/etc/choria/ccm/agent.yaml
kill "$(pgrep -ofx '/usr/bin/ccm agent')"
has_only_one_error() { cp $log.old old.txt 2>/dev/null && [ "$(grep -c 'not valid YAML' old.txt)" = 1 ] && ! grep -q Applied old.txt; }
within 30 has_only_one_error || fail "the file is not rotated: $(cat $log)"
