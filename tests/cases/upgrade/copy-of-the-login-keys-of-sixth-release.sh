# As copy-of-the-login-keys.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/copy-of-the-login-keys.sh"
