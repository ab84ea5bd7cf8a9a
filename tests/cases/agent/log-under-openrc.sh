# OpenRC starts the agent with the script of examples/agent. Later the system log ends.
# Right: the log goes to the system log, and only without it to the file.
# Tier: system
. "$LIB/agent-log.sh"
need rc-update busybox
system_log
install $EXAMPLES/ccm-agent.openrc /etc/init.d/ccm-agent
mkdir -p /run/openrc/{exclusive,starting,started,options,daemons}; touch /run/openrc/softlevel
ends 0 rc-service --nodeps ccm-agent start
logs_to messages; has_text /var/log/ccm-agent.log ''
kill $syslogd; wait $syslogd
ends 0 ccm agent run; logs_to /var/log/ccm-agent.log
