# As trial-with-the-boot-script.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/trial-with-the-boot-script.sh"
