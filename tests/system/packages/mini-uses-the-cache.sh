# ccm-mini replaces ccm on a machine whose agent has fetched its manifest from a server.
# Right: the stored version is still applied, but never a revision that was undone or not confirmed.
need python3
mkdir -p www /etc/choria/ccm
echo '- file: {name: /srv/motd, ensure: present, content: good}' | manifest www/m.yaml
python3 -m http.server -b 127.0.0.1 -d www 8000 2>/dev/null &
echo 'manifests: [http://127.0.0.1:8000/m.yaml]' >/etc/choria/ccm/agent.yaml
# until_agent PROGRAM COMMAND...: runs the agent until the command succeeds.
until_agent() {
    "$1" agent 2>agent.log & local agent=$!
    within 30 "${@:2}" || fail "$*: $(cat agent.log)"
    kill $agent; wait $agent
}
until_agent ccm grep -q 'Applied the manifest' agent.log
rm /srv/motd
until_agent /files/ccm-mini grep -qs good /srv/motd
grep -q 'has no network' agent.log || fail "the failed fetch is not logged: $(cat agent.log)"

echo 'undo_on_failure: true' >>/etc/choria/ccm/agent.yaml
manifest www/m.yaml <<'M'
- file: {name: /srv/motd, ensure: present, content: bad}
- exec: {name: /bin/false}
M
touch -d tomorrow www/m.yaml
until_agent ccm grep -q 'undid it' agent.log
rm /srv/motd
until_agent /files/ccm-mini grep -qs good /srv/motd

echo 'confirm_within: 40s' >>/etc/choria/ccm/agent.yaml
echo '- file: {name: /srv/motd, ensure: present, content: unconfirmed}' | manifest www/m.yaml
touch -d '2 days' www/m.yaml
until_agent ccm grep -q unconfirmed /srv/motd
until_agent /files/ccm-mini grep -q 'Applied the manifest' agent.log
grep -q good /srv/motd || fail "a revision counts as confirmed because its agent was stopped"
