# As trial-with-the-boot-script.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/trial-with-the-boot-script.sh"
