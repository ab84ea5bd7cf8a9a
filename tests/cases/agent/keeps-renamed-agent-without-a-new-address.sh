# The address of an agent's manifest has the host name, and that manifest renames the machine. The server has none for the new name.
# Right: the agent goes on with the old one.
. "$LIB/web.sh"
manifest /srv/old.yaml <<<$'- hostname: [new: {}]\n- file: [/etc/mark: {content: one}]'
serve; hostname old; echo old >/etc/hostname; mkdir -p /etc/choria/ccm
echo "manifests: ['$WEB/{{ Facts.host.info.hostname }}.yaml']" >/etc/choria/ccm/agent.yaml
ccm agent >agent.log 2>&1 &
within 30 test -e /etc/mark || fail "setup: the agent has not run: $(tail -1 agent.log)"
[ "$(hostname)" = new ] || fail "setup: the machine is not renamed"
# The server's dates have whole seconds.
sed -i 's/content: one/content: two/' /srv/old.yaml; touch -d '1 minute' /srv/old.yaml
ends 0 ccm agent run; has_text /etc/mark two
