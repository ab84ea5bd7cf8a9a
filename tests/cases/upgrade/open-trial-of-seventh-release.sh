# As open-trial.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/open-trial.sh"
