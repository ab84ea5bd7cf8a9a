# As refresh-entries-agent-cache.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/refresh-entries-agent-cache.sh"
