# As bundles-blocks-sessions.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/bundles-blocks-sessions.sh"
