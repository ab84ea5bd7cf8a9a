# As journal-of-a-large-file.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/journal-of-a-large-file.sh"
