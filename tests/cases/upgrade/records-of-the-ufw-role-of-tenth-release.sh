# As records-of-the-ufw-role.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/records-of-the-ufw-role.sh"
