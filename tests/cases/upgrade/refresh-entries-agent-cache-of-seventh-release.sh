# As refresh-entries-agent-cache.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/refresh-entries-agent-cache.sh"
