# As refresh-entries-agent-cache.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/refresh-entries-agent-cache.sh"
