# As ssh-beside-an-earlier-agent.sh, with the tenth release.
# Tier: system
released=ccm-0.10.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
