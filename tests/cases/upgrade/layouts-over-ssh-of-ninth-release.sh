# As layouts-over-ssh.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/layouts-over-ssh.sh"
