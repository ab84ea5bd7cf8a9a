# As ssh-beside-an-earlier-agent.sh, with the ninth release.
# Tier: system
released=ccm-0.9.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
