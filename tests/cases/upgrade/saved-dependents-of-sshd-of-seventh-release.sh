# As saved-dependents-of-sshd.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/saved-dependents-of-sshd.sh"
