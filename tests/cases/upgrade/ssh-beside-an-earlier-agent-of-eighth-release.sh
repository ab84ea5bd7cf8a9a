# As ssh-beside-an-earlier-agent.sh, with the eighth release.
# Tier: system
released=ccm-0.8.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
