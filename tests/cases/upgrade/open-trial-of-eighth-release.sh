# As open-trial.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/open-trial.sh"
