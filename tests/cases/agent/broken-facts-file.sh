# A file of facts breaks while the agent runs.
# Right: the agent keeps its last good facts, and reads the file again once it is mended.
mkdir -p /etc/choria/ccm; echo 'rack: a' >/etc/choria/ccm/facts.yaml
manifest <<<"- file: [/srv/rack: {ensure: present, content: \"{{ Facts.rack ?? 'none' }}\"}]"
echo "manifests: [$PWD/m.yaml]" >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log &
# writes RACK: the agent's next run writes this rack.
writes() { within 20 test -e /srv/rack || fail "no run: $(tail -n 2 agent.log)"; sleep 1; has_text /srv/rack "$1"; rm /srv/rack; }
writes a
echo 'rack: [b' >/etc/choria/ccm/facts.yaml; ends 0 ccm agent run; writes a
grep -q facts.yaml agent.log || fail "the broken file is not reported"
echo 'rack: b' >/etc/choria/ccm/facts.yaml; ends 0 ccm agent run; writes b
