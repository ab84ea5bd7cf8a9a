# As journal-of-a-large-file.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/journal-of-a-large-file.sh"
