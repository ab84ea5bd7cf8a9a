# Prometheus watches eleven boards with the example's rules, in seconds where they have minutes. Nine are dead, hang, were pruned or
# refuse their bundle. Some never had a success, and one restarts after it was pruned.
# Right: the rules name each of the nine for its fault, and never the two healthy boards, of which one makes only dry runs.
# Tier: system
. "$LIB/many-agents.sh"
need prometheus jq
kept=(healthy healthy-dry dead frozen hangs hangs-at-once refuses refuses-at-once)
pruned=(pruned restarts)
server; record "${kept[@]}" "${pruned[@]}"; offer one "$HANGS"; publishes
quietly ccm bundle keygen -s other.key -p other.pub
signs_wrongly() { ends 0 ccm mesh publish FLEET --key other.key --only "$1"; }
mkdir hangs-at-once; touch hangs-at-once/hang; signs_wrongly refuses-at-once
for name in "${kept[@]}" "${pruned[@]}" unknown; do board "$name" 'interval: 30s' "noop: $([ "$name" = healthy-dry ] && echo true || echo false)"; done
for name in healthy dead frozen hangs refuses "${pruned[@]}"; do becomes "$name" current; done

sed 's/for: 15m/for: 5s/; s/3600/60/; s/\[1h\]/[60s]/; s/\[10m\]/[10s]/g; s/\[5m\]/[6s]/' /checkout/examples/agent/alerts.yaml >alerts.yaml
{
    echo 'global: {scrape_interval: 2s, evaluation_interval: 2s}'
    echo 'rule_files: [alerts.yaml]'
    echo 'scrape_configs: [{job_name: ccm, static_configs: ['
    for name in "${!ports[@]}"; do echo "  {targets: ['127.0.0.1:${ports[$name]}'], labels: {instance: $name}},"; done
    echo '  ]}]'
} >prometheus.yaml
prometheus --config.file prometheus.yaml --storage.tsdb.path series --web.listen-address 127.0.0.1:9090 2>prometheus.log &

stop dead; kill -STOP "${agents[frozen]}"; touch hangs/hang; signs_wrongly refuses
record "${kept[@]}"; publishes --prune --only healthy
stop restarts; start restarts

alerts() { curl -sfG 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | jq -r '.data.result[].metric | "\(.instance) \(.alertname)"' | sort; }
expect() { local name; for name in "${@:2}"; do echo "$name $1"; done; }
{
    expect CcmAgentDown dead frozen
    expect CcmManifestNotGood hangs hangs-at-once refuses refuses-at-once unknown
    expect CcmLastSuccessOld hangs hangs-at-once refuses refuses-at-once unknown
    expect CcmFetchFailing pruned restarts refuses refuses-at-once unknown
} | sort >expected.txt
are_named() { alerts 'ALERTS{alertstate="firing"}' >firing.txt; cmp -s expected.txt firing.txt; }
within 150 are_named || fail "$(diff expected.txt firing.txt)"
# A stall of this machine can make any scrape fail.
alerts 'max_over_time(ALERTS{alertstate="firing", alertname!="CcmAgentDown"}[1h])' >ever.txt
grep -q '^pruned ' ever.txt && exits 1 grep '^healthy' ever.txt || fail "alerts so far: $(cat ever.txt)"
