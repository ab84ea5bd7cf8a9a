# As saved-dependents-of-sshd.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/saved-dependents-of-sshd.sh"
