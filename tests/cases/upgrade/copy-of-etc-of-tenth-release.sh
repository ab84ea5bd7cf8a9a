# As copy-of-etc.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/copy-of-etc.sh"
