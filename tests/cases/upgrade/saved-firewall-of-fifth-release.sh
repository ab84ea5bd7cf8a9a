# As saved-firewall.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/saved-firewall.sh"
