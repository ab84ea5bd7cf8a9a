# As layouts-over-ssh.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/layouts-over-ssh.sh"
