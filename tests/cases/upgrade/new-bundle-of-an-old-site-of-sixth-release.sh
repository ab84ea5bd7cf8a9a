# As new-bundle-of-an-old-site.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/new-bundle-of-an-old-site.sh"
