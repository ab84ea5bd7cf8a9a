# As records-of-the-ufw-role.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/records-of-the-ufw-role.sh"
