# The fleet of the tutorial, with TLS and three servers, is 600 ms away.
# Right: publishing, trials, a watch of the status, a run from cron, a secret and a registration all work.
# Tier: system
. "$LIB/distant-fleet.sh"
far 600; follows_tutorial
