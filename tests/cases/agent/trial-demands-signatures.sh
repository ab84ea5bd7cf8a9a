# With `confirm_within`, revisions of an unsigned manifest demand signatures: without a key, and then with a new one.
# Right: the first is undone, with its reason. The second is confirmed, and a bundle at the same address follows.
need busybox
. "$LIB/agent-revisions.sh"
CONF=/etc/choria/ccm
policy="file: {name: $CONF/policy.yaml, ensure: present, content: 'require_signature: true'}"
offer() { printf -- '- %s\n' "$@" | manifest www/m.yaml; touch -d "@$((++revision))" www/m.yaml; }
quietly ccm bundle keygen -s fleet.key -p fleet.pub
printf 'manifests: [%s]\nconfirm_within: 6s\n' $web/m.yaml >$CONF/agent.yaml
hold_timers
offer "file: {name: $CONF/keys, ensure: directory}"; ccm agent 2>agent.log &
state good

offer "$policy"; exits 4 ccm agent run >/dev/null & run=$!
within 20 grep -q 'cannot be confirmed yet.*only signed bundles' agent.log || fail "no objection: $(tail -n 2 agent.log)"
hold_timers 2; wait $run || fail "the run succeeds"
shows 'would not get its next revision' && [ ! -e $CONF/policy.yaml ] || fail "$(cat status.txt)"

offer "$policy" "file: {name: $CONF/keys/fleet.pub, ensure: present, source: /case/fleet.pub}"; ends 0 ccm agent run
mkdir site; manifest site/manifest.yaml <<<'- file: {name: /srv/signed, ensure: present, content: x}'
quietly ccm bundle create site -o site.ccm --key fleet.key; mv site.ccm www/m.yaml
ends 0 ccm agent run; has_text /srv/signed x
