# As open-trial.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/open-trial.sh"
