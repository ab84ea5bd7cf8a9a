# Prometheus evaluates each query of the dashboard that counts events, with one sample a minute.
# Right: each event shows as 1, also the first one and one after a restart. An old event or a failed scrape shows nothing.
# Tier: slow
. "$LIB/dashboard.sh"
need promtool
# expects COUNTER UP RUN_SECONDS VALUE [START]: with these samples up to minute 9, the query gives this value for the last four minutes.
expects() {
    jq -n --arg query "sum($query)" --arg counter "choria_ccm_$counter" '$ARGS.positional as [$events, $up, $runs, $value, $start] | {
        interval: "1m",
        input_series: [[$counter, $events], ["up", $up], ["choria_ccm_agent_apply_duration_seconds_sum", $runs],
                ["choria_ccm_agent_start_timestamp_seconds", $start // "1x9"]]
            | map({series: (.[0] + "{job=\"ccm\", instance=\"a\", status=\"CRITICAL\"}"), values: .[1]}),
        promql_expr_test: [{expr: $query, eval_time: "9m", exp_samples: [{labels: "{}", value: ($value | tonumber)}]}]
    }' --args "$@" >>tests.json
}
while read -r word counter; do
    query=$(query_of "$word" 4m) || fail "no query for $word"
    expects '_x8 1 1' 1x9 1+1x9 1
    expects '_ 1x6 2 2' 1x9 1+1x9 1
    expects '_ 1x8' 1x9 1+1x9 0
    expects '_ 3x3 stale 3x3' '1x4 0 1x3' '1x4 stale 1x3' 0
    expects '1 1 stale _x5 1 1' 1x9 '5 5 1x7' 1
    expects 1x9 1x9 '5x7 1 1' 1
    expects '1 1 stale _x5 1 1' '1 1 0x5 1 1' '5 5 stale _x5 7 7' 1 '1 1 stale _x5 480 480'
    expects 1x9 1x9 '1x7 5 5' 1 '1x7 480 480'
    expects '_x8 1 1' '_x8 1 1' '_x8 1 1' 1
done <<END
changed resource_state_changed_total
failed resource_state_failed_total
{{status}} healthcheck_status_total
repairs agent_healthcheck_remediations_total
fetched agent_manifest_fetch_error_total
END
jq -s '{tests: .}' tests.json >tests.yaml
promtool test rules tests.yaml >out.txt 2>&1 || fail "$(grep -E 'exp:|got:|rror' out.txt)"
