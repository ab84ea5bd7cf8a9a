# As refs-of-the-git-role.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/refs-of-the-git-role.sh"
