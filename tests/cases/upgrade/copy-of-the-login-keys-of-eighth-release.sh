# As copy-of-the-login-keys.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/copy-of-the-login-keys.sh"
