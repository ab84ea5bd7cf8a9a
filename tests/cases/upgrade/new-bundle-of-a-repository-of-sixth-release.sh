# As new-bundle-of-a-repository.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/new-bundle-of-a-repository.sh"
