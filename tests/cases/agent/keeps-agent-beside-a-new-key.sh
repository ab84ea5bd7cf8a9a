# An agent applies unsigned manifests from its server. The machine also gets a key, for updates from a stick.
# Right: the agent still takes the next revision from that address.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
serve; mkdir -p /etc/choria/ccm; echo "manifests: [$WEB/site.tgz]" >/etc/choria/ccm/agent.yaml
revision() {
    site "$1"; tar czf /srv/site.tgz site; touch -d "$2 minutes" /srv/site.tgz
    ccm agent >>agent.log 2>&1 & local agent=$!
    within 30 grep -qsx "$1" /etc/mark || fail "revision $1 is not applied"; kill $agent; wait $agent
}
revision one 1; trust_key; revision two 2
