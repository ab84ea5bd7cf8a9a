# As large-bundle.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/large-bundle.sh"
