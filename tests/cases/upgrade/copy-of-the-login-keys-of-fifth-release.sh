# As copy-of-the-login-keys.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/copy-of-the-login-keys.sh"
