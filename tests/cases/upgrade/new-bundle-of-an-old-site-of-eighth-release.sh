# As new-bundle-of-an-old-site.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/new-bundle-of-an-old-site.sh"
