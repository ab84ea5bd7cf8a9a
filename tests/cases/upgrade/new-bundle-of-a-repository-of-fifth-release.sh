# As new-bundle-of-a-repository.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/new-bundle-of-a-repository.sh"
