# As copy-of-etc.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/copy-of-etc.sh"
