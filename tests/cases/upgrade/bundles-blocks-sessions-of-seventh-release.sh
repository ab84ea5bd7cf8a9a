# As bundles-blocks-sessions.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/bundles-blocks-sessions.sh"
