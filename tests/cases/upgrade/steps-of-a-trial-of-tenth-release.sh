# As steps-of-a-trial.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/steps-of-a-trial.sh"
