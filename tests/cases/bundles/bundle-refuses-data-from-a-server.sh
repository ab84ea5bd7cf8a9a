# A machine without a policy gets a signed bundle and data from a server: directly, as a role, over ssh, and through its agent.
# Right: nothing is changed, until the policy or a manifest allows that data. A new bundle repairs the agent without a login.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
. "$LIB/ssh.sh"
serve; trust_key; site signed; sign /srv/site.ccm
echo 'data: {word: server}' >/srv/data.yaml; echo 'data: {word: local}' >local.yaml
WHY='[unsigned-data]' FROM="--hiera $WEB/data.yaml"
allow() { sed -i '/^ccm:/a\  allow_warnings: [unsigned-data]' "$1"; }
for flags in '' --noop --undoable '--hiera local.yaml'; do refuses 1 "$WHY" /srv/site.ccm $flags $FROM; done
CCM_HIERA_DATA=$WEB/data.yaml refuses 1 "$WHY" $WEB/site.ccm
target box 2201; installed; refuses 1 "$WHY" --host box /srv/site.ccm $FROM
manifest <<<'- apply: ["/srv/{{ Item }}.ccm": {each: [site]}]'; refuses 4 "$WHY" m.yaml $FROM
[ ! -e /etc/mark ] || fail "the bundle has run"
applies /srv/site.ccm --hiera local.yaml; has_text /etc/mark local
allow m.yaml; applies m.yaml $FROM; has_text /etc/mark server

# A bundle of one manifest begins with a generated one. It is allowed both as the site and as a role.
cp site/manifest.yaml nas.yaml; quietly ccm bundle create nas.yaml -o nas.ccm --key site.key; refuses 1 "$WHY" nas.ccm $FROM
allow nas.yaml; quietly ccm bundle create nas.yaml -o nas.ccm --key site.key; stable nas.ccm $FROM
manifest <<<'- apply: [nas.ccm: {}]'; stable m.yaml $FROM

echo 'unsigned_data: allow' >/etc/choria/ccm/policy.yaml; stable /srv/site.ccm $FROM
exits 1 grep -i warn out.txt || fail "allowed data gets a warning"
rm /etc/choria/ccm/policy.yaml /etc/mark

echo "{manifests: [$WEB/site.ccm], external_data_url: $WEB/data.yaml}" >/etc/choria/ccm/agent.yaml
ccm agent >agent.log 2>&1 &
within 30 grep -qF "$WHY" agent.log && [ ! -e /etc/mark ] || fail "the agent has not refused it: $(cat agent.log)"
allow site/manifest.yaml; sign /srv/site.ccm; touch -d '1 minute' /srv/site.ccm; ends 0 ccm agent run
has_text /etc/mark server
