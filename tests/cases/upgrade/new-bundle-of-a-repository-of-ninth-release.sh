# As new-bundle-of-a-repository.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/new-bundle-of-a-repository.sh"
