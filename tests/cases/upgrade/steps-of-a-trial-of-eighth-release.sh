# As steps-of-a-trial.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/steps-of-a-trial.sh"
