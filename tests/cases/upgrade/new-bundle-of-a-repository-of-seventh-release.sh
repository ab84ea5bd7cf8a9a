# As new-bundle-of-a-repository.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/new-bundle-of-a-repository.sh"
