# As trial-with-the-boot-script.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/trial-with-the-boot-script.sh"
