# As copy-of-etc.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/copy-of-etc.sh"
