# As new-bundle-of-an-old-site.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/new-bundle-of-an-old-site.sh"
