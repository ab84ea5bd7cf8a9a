# As new-bundle-of-an-old-site.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/new-bundle-of-an-old-site.sh"
