# As refresh-entries-agent-cache.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/refresh-entries-agent-cache.sh"
