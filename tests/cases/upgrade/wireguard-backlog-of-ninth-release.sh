# As wireguard-backlog.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/wireguard-backlog.sh"
