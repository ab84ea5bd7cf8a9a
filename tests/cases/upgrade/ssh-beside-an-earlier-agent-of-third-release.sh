# As ssh-beside-an-earlier-agent.sh, with the third release.
# Tier: system
released=ccm-0.3.0
. "$DATA/ssh-beside-an-earlier-agent.sh"
