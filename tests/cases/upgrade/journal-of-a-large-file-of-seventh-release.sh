# As journal-of-a-large-file.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/journal-of-a-large-file.sh"
