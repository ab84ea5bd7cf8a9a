# Manages the service of the agent from the agent.
# Right: one restart, and the rest of the manifest is applied.
# Tier: slow
. "$LIB/services.sh"
need start-stop-daemon
sysv_script S90keeper 'echo >>/case/starts; start-stop-daemon -S -b -m -p /run/keeper.pid -x /usr/local/bin/ccm -- agent' 'start-stop-daemon -K -R 9 -p /run/keeper.pid'
agent_restarts_once sysv /etc/init.d/S90keeper start
