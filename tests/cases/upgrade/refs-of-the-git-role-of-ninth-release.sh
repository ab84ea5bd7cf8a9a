# As refs-of-the-git-role.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/refs-of-the-git-role.sh"
