# As bundles-blocks-sessions.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/bundles-blocks-sessions.sh"
