# As new-bundle-of-an-old-site.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/new-bundle-of-an-old-site.sh"
