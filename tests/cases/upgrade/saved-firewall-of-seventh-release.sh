# As saved-firewall.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/saved-firewall.sh"
