# As layouts-over-ssh.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/layouts-over-ssh.sh"
