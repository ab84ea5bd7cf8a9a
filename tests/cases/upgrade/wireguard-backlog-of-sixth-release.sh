# As wireguard-backlog.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/wireguard-backlog.sh"
