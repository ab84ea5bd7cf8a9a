# As new-bundle-of-an-old-site.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/new-bundle-of-an-old-site.sh"
