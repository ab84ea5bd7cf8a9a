# As bundles-blocks-sessions.sh, with the first release.
released=ccm-0.1.0
. "$DATA/bundles-blocks-sessions.sh"
