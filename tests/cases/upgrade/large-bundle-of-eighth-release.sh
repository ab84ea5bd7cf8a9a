# As large-bundle.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/large-bundle.sh"
