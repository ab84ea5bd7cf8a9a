# As new-bundle-of-an-old-site.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/new-bundle-of-an-old-site.sh"
