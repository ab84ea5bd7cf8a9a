# Prometheus evaluates the example's alert rules against the series of alert-rules.yaml.
# Right: each rule names the machines with its fault, and no other.
# Tier: slow
need promtool
ends 0 promtool check rules /checkout/examples/agent/alerts.yaml
promtool test rules "$DATA/alert-rules.yaml" >out.txt 2>&1 || fail "$(head -20 out.txt)"
