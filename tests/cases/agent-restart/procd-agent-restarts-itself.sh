# Manages the service of the agent from the agent.
# Right: one restart, and the rest of the manifest is applied.
# Tier: slow
. "$LIB/services.sh"
fake_procd
script keeper USE_PROCD=1 'start_service() {' 'echo >>/case/starts' procd_open_instance 'procd_set_param command /usr/local/bin/ccm agent' 'procd_set_param respawn 3600 1 0' procd_close_instance '}'
agent_restarts_once procd /etc/init.d/keeper start
