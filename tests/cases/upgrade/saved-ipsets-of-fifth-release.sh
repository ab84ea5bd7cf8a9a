# As saved-ipsets.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/saved-ipsets.sh"
