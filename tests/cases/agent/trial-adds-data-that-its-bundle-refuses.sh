# A signed revision names a server in `external_data_url`, and does not allow that data.
# Right: the trial is undone, since the next agent would refuse the bundle. A revision that allows the data is kept.
# Tier: slow
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
. "$LIB/timer.sh"
serve; trust_key; site one; sign /srv/site.ccm; echo 'data: {other: 1}' >/srv/data.yaml
CONFIG=/etc/choria/ccm/agent.yaml
printf '%s\n' "manifests: [$WEB/site.ccm]" 'confirm_within: 6s' >$CONFIG
hold_timers; ccm agent >agent.log 2>&1 &
has_ended() { ccm history | grep -qE "^$1 .* $2 "; }
within 60 has_ended 1 kept || fail "setup: $(tail -n 3 agent.log)"
offer() { sign /srv/site.ccm; touch -d "$1 minutes" /srv/site.ccm; ccm agent run >/dev/null 2>&1 & }
manifest site/manifest.yaml <<<"- line: [$CONFIG: {line: 'external_data_url: $WEB/data.yaml'}]"; offer 1
within 60 grep -q 'cannot be confirmed yet.*unsigned-data' agent.log || fail "no objection: $(tail -n 3 agent.log)"
release_timers; within 60 grep -q 'was undone' agent.log || fail "not undone: $(tail -n 3 agent.log)"
exits 1 grep external_data_url $CONFIG || fail "the setting stays"
hold_timers; echo '  allow_warnings: [unsigned-data]' >>site/manifest.yaml; offer 2
within 60 has_ended 3 kept || fail "not kept: $(ccm history; tail -n 3 agent.log)"
