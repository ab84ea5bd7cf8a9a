# The queries of examples/agent/grafana.json.
need jq
# query_of WORD INTERVAL: the query whose legend ends with that word, as Grafana sends it for all machines.
query_of() {
    jq -er --arg word "$1" --arg interval "$2" '.panels[].targets[] | select(.legendFormat | endswith($word)).expr
        | gsub("\\$instance"; ".*") | gsub("\\$__rate_interval"; $interval)' /checkout/examples/agent/grafana.json
}
