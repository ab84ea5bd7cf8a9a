# As journal-of-a-large-file.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/journal-of-a-large-file.sh"
