# New external data removes the address over which the agent reaches its server.
# Right: the agent goes back to the data before, keeps using that, and takes the next data.
# Tier: slow
need busybox
. "$LIB/agent-revisions.sh"
manifest <<'EOF'
- file: {name: /srv/step, ensure: present, content: "ip addr {{ Data.how }} 192.0.2.1/32 dev lo; echo {{ Data.n }} >>/case/log\n"}
- exec: {name: sh /srv/step, refreshonly: true, subscribe: ["file#/srv/step"]}
EOF
publish() { echo "data: {n: $1, how: $2}" >www/data.yaml; }
printf 'manifests: [%s]\nexternal_data_url: %s\nconfirm_within: 3s\n' $PWD/m.yaml $web/data.yaml >/etc/choria/ccm/agent.yaml
hold_timers 2
publish 1 replace; ccm agent 2>agent.log &
reaches "1"; state good
publish 2 del; exits 4 ccm agent run >/dev/null || fail "run succeeds"; reaches "1 2 1"; state undone
rm /srv/step; ends 4 ccm agent run; reaches "1 2 1 1"
publish 3 replace; ccm agent run >/dev/null || fail "run fails"; reaches "1 2 1 1 3"; state good
