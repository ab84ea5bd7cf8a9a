# As trial-with-the-boot-script.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/trial-with-the-boot-script.sh"
