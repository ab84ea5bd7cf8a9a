# A file of facts breaks while the agent runs.
# Right: the agent keeps its last good facts, and reads the file again once it is mended.
mkdir -p /etc/choria/ccm; echo 'rack: a' >/etc/choria/ccm/facts.yaml
manifest <<<"- file: [/srv/rack: {ensure: present, content: \"{{ Facts.rack ?? 'none' }}\"}]"
echo "manifests: [$PWD/m.yaml]" >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log &
within 20 grep -q 'Applied the manifest' agent.log || fail "no run: $(tail -n 2 agent.log)"
# writes RACK: the agent's last run has written this rack.
writes() { has_text /srv/rack "$1"; rm /srv/rack; }
writes a
echo 'rack: [b' >/etc/choria/ccm/facts.yaml; ends 0 ccm agent run; writes a
grep -q facts.yaml agent.log || fail "the broken file is not reported"
echo 'rack: b' >/etc/choria/ccm/facts.yaml; ends 0 ccm agent run; writes b
