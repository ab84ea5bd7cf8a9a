# As ssh-beside-an-earlier-agent.sh, with the seventh release.
# Tier: system
released=ccm-0.7.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
