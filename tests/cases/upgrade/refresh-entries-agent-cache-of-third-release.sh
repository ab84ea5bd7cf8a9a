# As refresh-entries-agent-cache.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/refresh-entries-agent-cache.sh"
