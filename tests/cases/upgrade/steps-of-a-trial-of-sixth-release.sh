# As steps-of-a-trial.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/steps-of-a-trial.sh"
