# As bundles-blocks-sessions.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/bundles-blocks-sessions.sh"
