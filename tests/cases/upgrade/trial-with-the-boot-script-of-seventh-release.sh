# As trial-with-the-boot-script.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/trial-with-the-boot-script.sh"
