# As trial-with-the-boot-script.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/trial-with-the-boot-script.sh"
