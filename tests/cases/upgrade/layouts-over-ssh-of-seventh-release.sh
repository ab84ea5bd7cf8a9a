# As layouts-over-ssh.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/layouts-over-ssh.sh"
