# As open-trial.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/open-trial.sh"
