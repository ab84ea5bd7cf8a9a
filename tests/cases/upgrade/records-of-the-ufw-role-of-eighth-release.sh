# As records-of-the-ufw-role.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/records-of-the-ufw-role.sh"
