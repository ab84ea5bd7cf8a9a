# As bundles-blocks-sessions.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/bundles-blocks-sessions.sh"
