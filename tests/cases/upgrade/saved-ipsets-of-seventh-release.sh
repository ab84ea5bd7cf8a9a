# As saved-ipsets.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/saved-ipsets.sh"
