# As wireguard-backlog.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/wireguard-backlog.sh"
