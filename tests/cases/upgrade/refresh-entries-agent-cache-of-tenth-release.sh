# As refresh-entries-agent-cache.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/refresh-entries-agent-cache.sh"
