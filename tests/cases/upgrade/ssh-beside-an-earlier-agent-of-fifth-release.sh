# As ssh-beside-an-earlier-agent.sh, with the fifth release.
# Tier: system
released=ccm-0.5.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
