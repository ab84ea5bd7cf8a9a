# The address of an agent's manifest has the host name, and that manifest renames the machine. The agent has no `confirm_within`.
# Right: it applies the manifest of the new name without HUP, also if that is published only later. Two manifests that rename each other cause no loop.
. "$LIB/web.sh"
manifest /srv/old.yaml <<<$'- hostname: [new: {}]\n- file: [/etc/mark: {content: one}]'
manifest /srv/new.yaml <<<$'- hostname: [last: {}]\n- file: [/etc/mark: {content: two}]'
serve; hostname old; echo old >/etc/hostname; mkdir -p /etc/choria/ccm
echo "manifests: ['$WEB/{{ Facts.host.info.hostname }}.yaml']" >/etc/choria/ccm/agent.yaml
ccm agent >agent.log 2>&1 &
within 30 grep -qsx two /etc/mark || fail "the agent stays at its old address: $(tail -1 agent.log)"
ends 0 ccm agent run; has_text /etc/mark two
manifest /srv/last.yaml <<<'- file: [/etc/mark: {content: three}]'
ends 0 ccm agent run
within 30 grep -qsx three /etc/mark || fail "the agent misses the later manifest: $(tail -1 agent.log)"

# The server's dates have whole seconds.
manifest /srv/last.yaml <<<'- hostname: [new: {}]'; touch -d '1 minute' /srv/last.yaml
ccm agent run >out.txt 2>&1 &
within 30 grep -qsx two /etc/mark || fail "the agent does not return: $(tail -1 agent.log)"
never 3 eval '(($(grep -c "Using the new configuration" agent.log) > 5))' || fail "the agent loops"
