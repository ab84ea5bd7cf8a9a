# As ssh-beside-an-earlier-agent.sh, with the sixth release.
# Tier: system
released=ccm-0.6.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
