# With `confirm_within`, revisions replace the identity with other kinds of private keys, and then with a public key.
# Right: only the last one is undone.
need busybox ssh-keygen
. "$LIB/agent-revisions.sh"
CONF=/etc/choria/ccm
offer() { manifest www/m.yaml <<<"- file: {name: $CONF/identity, ensure: present, source: /case/$1}"; touch -d "@$((++revision))" www/m.yaml; }
printf 'manifests: [%s]\nconfirm_within: 3s\n' $web/m.yaml >$CONF/agent.yaml
ssh-keygen -q -t ed25519 -N '' -f ssh
# These begin as the keys of age 1.3 and of its plugins do. No revision has secrets, so nothing uses them.
echo AGE-SECRET-KEY-PQ-1EXAMPLE >post-quantum; echo AGE-PLUGIN-TPM-1EXAMPLE >plugin
has_objected() { grep 'cannot be confirmed yet' agent.log; }
hold_timers
offer ssh; ccm agent 2>agent.log &
state good
for key in post-quantum plugin; do
    offer $key; ccm agent run >/dev/null & run=$!
    within 20 eval "has_objected || ! kill -0 $run 2>/dev/null"
    ! has_objected && wait $run && cmp $key $CONF/identity || fail "$key is not kept"
done
offer ssh.pub; exits 4 ccm agent run >/dev/null & run=$!
within 20 has_objected >/dev/null || fail "no objection: $(tail -n 2 agent.log)"
release_timers; wait $run && cmp plugin $CONF/identity || fail "the public key is kept"
