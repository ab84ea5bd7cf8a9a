# As bundles-blocks-sessions.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/bundles-blocks-sessions.sh"
