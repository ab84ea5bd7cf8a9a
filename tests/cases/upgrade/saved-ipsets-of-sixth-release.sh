# As saved-ipsets.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/saved-ipsets.sh"
