# As copy-of-etc.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/copy-of-etc.sh"
