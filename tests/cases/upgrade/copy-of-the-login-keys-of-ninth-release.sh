# As copy-of-the-login-keys.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/copy-of-the-login-keys.sh"
