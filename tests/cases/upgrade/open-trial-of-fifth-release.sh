# As open-trial.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/open-trial.sh"
