# As new-bundle-of-a-repository.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/new-bundle-of-a-repository.sh"
