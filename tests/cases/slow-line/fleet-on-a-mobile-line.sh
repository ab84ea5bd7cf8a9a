# The fleet of the tutorial, with TLS and three servers, is 100 ms away.
# Right: publishing, trials, a watch of the status, a run from cron, a secret and a registration all work.
# Tier: system
. "$LIB/distant-fleet.sh"
far 100; follows_tutorial
