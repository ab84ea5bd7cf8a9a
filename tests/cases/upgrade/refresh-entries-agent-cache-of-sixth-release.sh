# As refresh-entries-agent-cache.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/refresh-entries-agent-cache.sh"
