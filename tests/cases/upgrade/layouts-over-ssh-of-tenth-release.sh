# As layouts-over-ssh.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/layouts-over-ssh.sh"
