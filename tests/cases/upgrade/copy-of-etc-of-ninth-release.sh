# As copy-of-etc.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/copy-of-etc.sh"
