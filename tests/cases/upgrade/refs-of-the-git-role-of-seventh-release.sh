# As refs-of-the-git-role.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/refs-of-the-git-role.sh"
