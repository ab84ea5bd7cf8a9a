# An `exec` without `timeout` hangs under an agent, whose limit is two seconds instead of an hour.
# Right: the agent ends it only for a newer revision: of that manifest, of another one or of the data, also while a reload waits.
# Tier: slow
. "$LIB/web.sh"
serve; mkdir -p /etc/choria/ccm; export CCM_HUNG_AFTER=2s
HANGS='exec: {name: hang, provider: shell, command: "echo >>/case/starts; sleep 9999", tries: 3, onlyif: test -e /case/hang}'
hangs() { pgrep -xf 'sleep 9999' >/dev/null; }
is_ended() { grep -q 'because a newer revision waits' agent.log; }
# offer FILE WORD [RESOURCE]: a revision that writes the word to /case/FILE.out.
offer() {
    printf -- '- %s\n' "${@:3}" "file: {name: /case/${1##*/}.out, content: '$2'}" | manifest new.yaml
    touch -d "$((++offers)) minutes" new.yaml; mv new.yaml "$1"
}
reaches() { within 60 grep -qsx "$2" "$1.out" || fail "$1 does not reach $2: $(tail -n 3 agent.log)"; }
# agent LINE...: starts a new agent with this configuration, and waits until it hangs.
agent() {
    [ -z "$agent" ] || { kill $agent; wait $agent; }
    touch hang; : >starts; printf '%s\n' "$@" >/etc/choria/ccm/agent.yaml
    ccm agent >agent.log 2>&1 & agent=$!
    within 60 hangs || fail "setup: $(cat agent.log)"
}
goes_on() { never 6 is_ended && hangs || fail "the command is ended $1"; }

offer /srv/m one "$HANGS"; agent "manifests: [$WEB/m]"
kill -HUP $agent; within 30 grep -q 'new configuration' agent.log || fail "setup: no reload"
goes_on 'without a newer revision'
offer /srv/m two; ccm agent run >/dev/null 2>&1 &
reaches m two
is_ended && exits 1 hangs && [ "$(wc -l <starts)" = 1 ] || fail "not ended once: $(cat agent.log)"

offer local one "$HANGS"; offer other one; agent 'manifests: [/case/local, /case/other]'
offer local one "$HANGS"; goes_on 'for the same content'
quietly ccm agent pause repairs; offer other two; goes_on 'in a pause'
quietly ccm agent resume; reaches other two; is_ended || fail "no reason: $(cat agent.log)"

echo 'data: {hang: true}' >/srv/data.yaml
offer local '{{ Data.hang }}' "${HANGS/tries: 3/control: {if: Data.hang\}}"
agent 'manifests: [/case/local]' "external_data_url: $WEB/data.yaml"
echo 'data: {hang: false}' >/srv/data.yaml; ccm agent run >/dev/null 2>&1 &
reaches local false
