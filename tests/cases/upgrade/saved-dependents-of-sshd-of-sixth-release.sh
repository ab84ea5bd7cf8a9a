# As saved-dependents-of-sshd.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/saved-dependents-of-sshd.sh"
