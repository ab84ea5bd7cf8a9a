# As refs-of-the-git-role.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/refs-of-the-git-role.sh"
