# As new-bundle-of-a-repository.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/new-bundle-of-a-repository.sh"
