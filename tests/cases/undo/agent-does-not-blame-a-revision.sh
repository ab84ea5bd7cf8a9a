# The server of an agent goes down by itself during the trial of a good revision.
# Right: the revision is undone, and gets another trial when the server is back.
# Tier: slow
need busybox
. "$LIB/agent-revisions.sh"
printf 'manifests: [%s]\nconfirm_within: 6s\n' $web/m.yaml >/etc/choria/ccm/agent.yaml
hold_timers 2
publish 1 true; ccm agent 2>agent.log &
reaches "1"; state good
publish 2 "kill $server 2>/dev/null; true"; ends 4 ccm agent run; reaches "1 2 1"; state undone
serve; reaches "1 2 1 2"; state good
