# As saved-firewall.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/saved-firewall.sh"
