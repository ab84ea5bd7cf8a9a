# As layouts-over-ssh.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/layouts-over-ssh.sh"
