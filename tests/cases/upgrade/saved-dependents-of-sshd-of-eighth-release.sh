# As saved-dependents-of-sshd.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/saved-dependents-of-sshd.sh"
