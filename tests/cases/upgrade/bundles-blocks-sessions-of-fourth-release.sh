# As bundles-blocks-sessions.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/bundles-blocks-sessions.sh"
