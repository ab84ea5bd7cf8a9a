# As open-trial.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/open-trial.sh"
