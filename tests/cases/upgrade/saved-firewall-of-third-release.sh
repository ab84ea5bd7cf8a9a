# As saved-firewall.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/saved-firewall.sh"
