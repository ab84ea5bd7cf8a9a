# As copy-of-the-login-keys.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/copy-of-the-login-keys.sh"
