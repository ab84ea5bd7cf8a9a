# As saved-ipsets.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/saved-ipsets.sh"
