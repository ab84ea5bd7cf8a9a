# Prometheus watches an agent on a machine that is in its state. Then one resource changes, one is repaired, and one fails.
# Right: each event shows as 1 on the dashboard, and nothing shows before or long after it. All other queries have an answer.
# Tier: system
. "$LIB/dashboard.sh"
need prometheus curl
echo a >/srv/source
manifest <<'END'
- file:
    - /srv/motd: {ensure: present, content: a}
    - /srv/checked: {ensure: present, content: a, health_checks: [{command: grep -q a /srv/checked}]}
    - /srv/copy: {ensure: present, source: /srv/source}
END
applies
printf '%s\n' 'manifests: [/case/m.yaml]' 'monitor_port: 19100' 'interval: 1h' 'health_check_interval: 5s' >agent.yaml
ccm agent --config agent.yaml 2>agent.log &
echo '{global: {scrape_interval: 1s}, scrape_configs: [{job_name: ccm, static_configs: [{targets: ["127.0.0.1:19100"]}]}]}' >prometheus.yaml
prometheus --config.file prometheus.yaml --storage.tsdb.path series --web.listen-address 127.0.0.1:9090 2>prometheus.log &
value() { curl -sfG 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" -o answer.json && jq -er '.data.result[0].value[1]' answer.json; }
within 80 value 'sum_over_time(up[5m]) > 15' >/dev/null || fail "setup: nothing is scraped"
# has_shown WORD VALUE: whether that is the highest value of the line so far.
has_shown() { [ "$(value "max_over_time(($(query_of "$1" 10s))[1h:1s]) or vector(0)")" = "$2" ]; }
shows_one() { within 30 has_shown "$1" 1 || fail "the dashboard does not show 1 for '$1'"; }
is_zero() { [ "$(value "$(query_of "$1" 10s)")" = 0 ]; }
for word in changed repairs failed; do has_shown $word 0 || fail "'$word' is shown too early"; done

rm /srv/motd; ends 0 ccm agent run --config agent.yaml; shows_one changed
within 30 is_zero changed || fail "the change is still shown"
rm /srv/checked; shows_one repairs; shows_one '{{status}}'
within 30 test -e /srv/checked || fail "no repair"
rm /srv/source; ends 4 ccm agent run --config agent.yaml; shows_one failed
for word in changed repairs failed; do within 30 is_zero $word && has_shown $word 1 || fail "'$word' is wrong afterwards"; done
for word in '{{state}}' '{{manifest}}'; do
    query_of "$word" 1h >queries.txt
    while read -r query; do value "$query" >/dev/null || fail "no answer to $query"; done <queries.txt
done
curl -sfG 127.0.0.1:9090/api/v1/query --data-urlencode "query=$(query_of '{{revision}}' 1h)" | grep -q success || fail "the query of revisions is invalid"
