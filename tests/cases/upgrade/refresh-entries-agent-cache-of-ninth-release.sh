# As refresh-entries-agent-cache.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/refresh-entries-agent-cache.sh"
