# The manifest of an agent has a wrong checksum, and is corrected later.
# Right: only two runs download the file. The corrected manifest installs it at once.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/traffic.sh"
web; noise www/app 200000; wants /dev/null
mkdir -p /etc/choria/ccm; printf '%s\n' 'manifests: [/case/m.yaml]' 'interval: 30s' >/etc/choria/ccm/agent.yaml
has_held_back() { [ "$(grep -c 'every six hours' agent.log)" -ge 2 ]; }
agent() { ccm agent 2>agent.log & within 150 has_held_back || fail "no hint: $(tail -3 agent.log)"; }
downloads 2 www/app agent
wants www/app; within 40 cmp -s www/app /srv/app || fail "not installed: $(tail -3 agent.log)"
