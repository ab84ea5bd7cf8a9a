# As bundles-blocks-sessions.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/bundles-blocks-sessions.sh"
