# As copy-of-etc.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/copy-of-etc.sh"
