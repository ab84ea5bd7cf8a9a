# As large-bundle.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/large-bundle.sh"
