# An address without .ccm delivers a bundle, and later an unsigned site: as the site, as a role, into an image, and to a new agent.
# Right: each refuses it, also after an undo and with a new token. A dry run marks no address, and the policy frees one for good.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
need busybox
serve; trust_key; WHY='the previous version was'
signed() { site signed; rm -f /srv/$1; sign /srv/$1; }
unsigned() { site unsigned; tar czf /srv/$1 site; }

signed dry; applies --noop $WEB/dry; unsigned dry; applies $WEB/dry; has_text /etc/mark unsigned

signed gate; applies --undoable "$WEB/gate?token=one"; quietly ccm undo; has_text /etc/mark unsigned
applies "$WEB/gate?token=one"; touch stamp; stable "$WEB/gate?token=one"
[ -z "$(find /var/lib/ccm/bundles -cnewer stamp)" ] || fail "a converged run writes a record"
unsigned gate
for flag in --noop --render --allow-rollback '--manifest site'; do refuses 1 "$WHY" $flag "$WEB/gate?token=two"; done
cp site/manifest.yaml /srv/gate; refuses 1 "$WHY" "$WEB/gate?token=two"; has_text /etc/mark signed
ends 0 ccm check "$WEB/gate?token=two"

signed role; manifest <<<"- apply: ['$WEB/{{ Item }}': {each: [role]}]"; applies
unsigned role; refuses 4 "$WHY"; has_text /etc/mark signed

echo "manifests: [$WEB/role]" >/etc/choria/ccm/agent.yaml; ccm agent >agent.log 2>&1 & agent=$!
within 30 grep -q "$WHY" agent.log || fail "the agent has not refused it: $(cat agent.log)"
kill $agent; wait $agent; has_text /etc/mark signed

# An image has its own records.
busybox_system disk; applies --root disk $WEB/role; has_text disk/etc/mark unsigned
signed card; applies --root disk $WEB/card; unsigned card; refuses 1 "$WHY" --root disk $WEB/card; has_text disk/etc/mark signed
applies $WEB/card

echo 'require_signature: false' >/etc/choria/ccm/policy.yaml; applies
rm /etc/choria/ccm/policy.yaml; stable
