# As ssh-beside-an-earlier-agent.sh, with the fourth release.
# Tier: system
released=ccm-0.4.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
