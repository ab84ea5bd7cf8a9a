# As layouts-over-ssh.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/layouts-over-ssh.sh"
