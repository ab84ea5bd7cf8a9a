# As layouts-over-ssh.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/layouts-over-ssh.sh"
