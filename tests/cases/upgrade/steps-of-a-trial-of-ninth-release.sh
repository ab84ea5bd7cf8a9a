# As steps-of-a-trial.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/steps-of-a-trial.sh"
