# As records-of-the-ufw-role.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/records-of-the-ufw-role.sh"
